package io.millrace.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for mirrors of other clusters; all of them call {@code /mirrors}. */
@Command(
        name = "mirror",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description =
                "Mirror the topics of another Kafka or Millrace cluster with the same offsets, and take them over.")
final class Mirror {

    /** The exit code if the command ran but found a problem, as for {@code millrace copy}. */
    private static final int EXIT_PROBLEM_FOUND = 3;

    /** A mirror, or some of its topics. */
    static final class Scope {

        @Parameters(index = "0", paramLabel = "NAME")
        private String name;

        @Parameters(
                index = "1..*",
                paramLabel = "TOPIC",
                description = "Only these topics; * and .* match any text (default: all).")
        private List<String> topics = new ArrayList<>();

        @Option(
                names = {"--topics", "--topic"},
                paramLabel = "TOPICS",
                description = "The same, comma-separated.")
        private List<String> moreTopics = new ArrayList<>();

        Map<?, ?> run(RestTarget target, String type, Map<String, ?> options) throws IOException, InterruptedException {
            Map<String, Object> body = new LinkedHashMap<>(options);
            List<String> all = new ArrayList<>(topics);
            all.addAll(moreTopics);
            if (!all.isEmpty()) {
                body.put("topics", String.join(",", all));
            }
            return new MirrorOperation(target.rest(), name).run(type, body);
        }
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Check the source, then copy its topics and group offsets, and follow all changes.")
    int create(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "HOST:PORT", description = "Brokers of the source, comma-separated.")
                    String source,
            @Mixin MirrorSettings settings,
            @Option(names = "--check", description = "Only check; exit code 3 if the mirror could not be created.")
                    boolean check,
            @Option(names = "--failback", description = "Then run failback for the topics that exist here already.")
                    boolean failback,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        Map<String, Object> request = settings.toRequest();
        request.putAll(Map.of("name", name, "source", source, "check_only", check, "failback", failback));
        Map<?, ?> response = (Map<?, ?>) target.rest().sendJson("POST", "/mirrors", request);
        if (failback && !check) {
            return concludeRealignment(new MirrorOperation(target.rest(), name).run("failback", Map.of()), output);
        }
        int topics = ((List<?>) response.get("topics")).size();
        String success = check
                ? topics + " topic(s) can be mirrored; nothing was changed"
                : "created mirror " + name + " of " + topics + " topic(s); millrace mirror status " + name
                        + " shows its progress";
        return conclude(response, output, success, "mirror " + name + " cannot be created");
    }

    @Command(
            name = "update",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Change a mirror's credentials, selection or bandwidth limit. Other settings stay.")
    int update(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--source", paramLabel = "HOST:PORT", description = "Other brokers of the same cluster.")
                    String source,
            @Mixin MirrorSettings settings,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException {
        Map<String, Object> request = settings.toRequest();
        if (source != null) {
            request.put("source", source);
        }
        Map<?, ?> response = (Map<?, ?>) target.rest().sendJson("PUT", path(name), request);
        MirrorReport.printResult(response, output, "updated mirror " + name);
        return 0;
    }

    private static int conclude(Map<?, ?> result, Output output, String success, String failure) {
        boolean passed = ((List<?>) result.get("problems")).isEmpty();
        MirrorReport.printResult(result, output, passed ? success : failure);
        return passed ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List the mirrors.")
    int list(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        List<Map<?, ?>> mirrors = CopyReport.maps(MirrorOperation.get(target.rest(), "/mirrors"));
        if (output.isJson()) {
            return output.printJson(mirrors);
        }
        MirrorReport.printTable(mirrors, "name", "state", "healthy", "lag_records", "lag_seconds", "source");
        return 0;
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show each topic's lag and any problems. Exits with code 3 if there are problems.")
    int status(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException {
        Map<?, ?> status = (Map<?, ?>) MirrorOperation.get(target.rest(), path(name));
        if (output.isJson()) {
            output.printJson(status);
        } else {
            MirrorReport.printStatus(status);
        }
        return Boolean.TRUE.equals(status.get("healthy")) ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Read both sides and compare all records while writes continue. Exits with code 3 if they"
                    + " differ or could not be compared.")
    int verify(@Mixin Scope scope, @Mixin RestTarget target, @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result = scope.run(target, "verify", Map.of());
        boolean equal = Boolean.TRUE.equals(result.get("equal"));
        MirrorReport.printResult(
                result,
                output,
                equal ? "source and target are equal" : "source and target differ, or could not be compared",
                "topic",
                "result",
                "records",
                "missing",
                "extra",
                "different");
        return equal ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "cutover",
            mixinStandardHelpOptions = true,
            description = {
                "Wait until the source's clients have stopped and both sides are equal, copy the final group offsets,"
                        + " and make the topics writable.",
                "Exits with code 1 if the source stays in use, and with 3 if there are problems or warnings."
            })
    int cutover(
            @Mixin Scope scope,
            @Option(names = "--check", description = "Only check, while writes continue.") boolean check,
            @Option(
                            names = "--wait",
                            paramLabel = "SECONDS",
                            defaultValue = "30",
                            description = "How long to wait for the source's clients to stop (default: 30).")
                    int wait,
            @Option(names = "--force", description = "Only warn of clients that still use the source.") boolean force,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result =
                scope.run(target, "cutover", Map.of("check_only", check, "wait_seconds", wait, "force", force));
        if (check) {
            int exitCode = conclude(
                    result,
                    output,
                    "ready; stop the source's clients and run the cutover",
                    "not ready for a cutover; the mirror continues");
            return ((List<?>) result.get("warnings")).isEmpty() ? exitCode : EXIT_PROBLEM_FOUND;
        }
        if (!Boolean.TRUE.equals(result.get("promoted"))) {
            MirrorReport.printResult(result, output, "nothing was changed; the mirror continues");
            return EXIT_PROBLEM_FOUND;
        }
        return concludePromotion(result, output, "topic", "partition", "end_offset");
    }

    @Command(
            name = "failover",
            mixinStandardHelpOptions = true,
            description = "Make the topics writable with the records that have arrived, and show how far that is."
                    + " Needs no source.")
    int failover(@Mixin Scope scope, @Mixin RestTarget target, @Mixin Output output)
            throws IOException, InterruptedException {
        return concludePromotion(
                scope.run(target, "failover", Map.of()),
                output,
                "topic",
                "partition",
                "end_offset",
                "source_end_offset");
    }

    private static int concludePromotion(Map<?, ?> result, Output output, String... columns) {
        boolean warns = !((List<?>) result.get("warnings")).isEmpty();
        MirrorReport.printResult(
                result,
                output,
                (Boolean.TRUE.equals(result.get("repeated")) ? "the topics were already" : "the topics are")
                        + " writable and no longer follow the source" + (warns ? "; see the warnings" : ""),
                columns);
        return warns ? EXIT_PROBLEM_FOUND : 0;
    }

    @Command(
            name = "failback",
            mixinStandardHelpOptions = true,
            description = "Make topics that exist on both sides read-only mirrors, without a full copy. Records that"
                    + " the source lacks are set aside.")
    int failback(@Mixin Scope scope, @Mixin RestTarget target, @Mixin Output output)
            throws IOException, InterruptedException {
        return concludeRealignment(scope.run(target, "failback", Map.of()), output);
    }

    @Command(
            name = "resync",
            mixinStandardHelpOptions = true,
            description = "Continue stopped partitions. Records that the source lacks are set aside.")
    int resync(
            @Mixin Scope scope,
            @Option(names = "--discard", description = "Delete their records instead, and copy the source's.")
                    boolean discard,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        return concludeRealignment(scope.run(target, "resync", Map.of("discard", discard)), output);
    }

    private static int concludeRealignment(Map<?, ?> result, Output output) {
        boolean passed = ((List<?>) result.get("problems")).isEmpty();
        String conclusion = passed ? "the topics follow the source" : "not all topics follow the source";
        MirrorReport.printResult(result, output, conclusion, "topic", "partition", "truncated_at", "set_aside");
        return passed && ((List<?>) result.get("warnings")).isEmpty() ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "cancel",
            mixinStandardHelpOptions = true,
            description = "Cancel a running verify or cutover. The mirror continues.")
    int cancel(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException {
        Map<?, ?> operation = new MirrorOperation(target.rest(), name).cancel();
        return output.printResult("canceled the " + operation.get("type") + " of mirror " + name, operation);
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Remove a mirror and its credentials. Promoted topics are kept.")
    int delete(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--delete-topics", description = "Also delete the topics that are not promoted.")
                    boolean deleteTopics,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException {
        Map<?, ?> result =
                (Map<?, ?>) target.rest().send("DELETE", path(name) + "?delete_topics=" + deleteTopics, null);
        return output.printResult("deleted mirror " + name, result);
    }

    static String path(String name) {
        return "/mirrors/" + Rest.encode(name);
    }
}
