package io.millrace.cli;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for database copies; all of them call {@code /copies}. */
@Command(
        name = "copy",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Copy a PostgreSQL, MariaDB or MySQL database, keep the copy up to date, and verify it.")
final class Copy {

    /** The exit code if the command ran but found a problem, as for {@code millrace status}. */
    private static final int EXIT_PROBLEM_FOUND = 3;

    /** The options of {@code create} that become settings of the copy. */
    static final class Settings {

        @Option(
                names = "--tables",
                paramLabel = "TABLES",
                description = "Comma-separated name or schema.name; * is a wildcard (default: all).")
        private List<String> tables;

        @Option(
                names = "--exclude-tables",
                paramLabel = "TABLES",
                description = "Tables to exclude, in the same format.")
        private List<String> excludedTables;

        @Option(
                names = "--rename",
                paramLabel = "FROM=TO",
                description = "A table's name in the target, or schema.*=other.* for a whole schema.")
        private List<String> renames;

        @Option(
                names = "--exclude-columns",
                paramLabel = "COLUMNS",
                description = "Comma-separated table.column to exclude.")
        private List<String> excludedColumns;

        @Option(
                names = "--mask",
                paramLabel = "COLUMN=MASK",
                description =
                        "Replace the values of table.column: null, redact, or hash (requires --set mask.secret=...).")
        private List<String> masks;

        @Option(
                names = "--on-drop",
                paramLabel = "POLICY",
                description =
                        "keep (default) archives the data of dropped tables and columns in the target; drop discards"
                                + " it.")
        private String onDrop;

        @Option(names = "--replace", description = "Replace tables that already exist in the target.")
        private boolean replace;

        @Option(
                names = "--set-replica-identity",
                description = "Alter tables of a PostgreSQL source that have no usable key to REPLICA IDENTITY FULL.")
        private boolean setReplicaIdentity;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "Any setting of a copy; see docs/build/copy.md.")
        private Map<String, String> others = new LinkedHashMap<>();

        Map<String, String> toConfig(String source, String target) throws IOException {
            Map<String, String> config = new LinkedHashMap<>(Map.of("source", source, "target", target));
            config.put("tables", join(tables));
            config.put("exclude.tables", join(excludedTables));
            config.put("rename", join(renames));
            config.put("exclude.columns", join(excludedColumns));
            config.put("mask.columns", join(masks));
            config.put("on.drop", onDrop);
            config.put("replace", replace ? "true" : null);
            config.put("set.replica.identity", setReplicaIdentity ? "true" : null);
            config.values().removeIf(Objects::isNull);
            for (Map.Entry<String, String> other : others.entrySet()) {
                if (config.put(other.getKey(), other.getValue()) != null) {
                    throw new IOException(other.getKey() + " is specified twice; remove it from --set");
                }
            }
            return config;
        }

        private static String join(List<String> values) {
            return values == null ? null : String.join(",", values);
        }
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Check both databases, then copy the schema and the rows, and follow all changes.")
    int create(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "SOURCE",
                            description = "postgresql://, mariadb:// or mysql://user:password@host:port/database")
                    String source,
            @Parameters(paramLabel = "TARGET", description = "An existing database, in the same format.")
                    String destination,
            @Mixin Settings settings,
            @Option(names = "--check", description = "Only check; exit code 3 if the copy could not be created.")
                    boolean check,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException {
        Map<?, ?> response = (Map<?, ?>) target.rest()
                .sendJson(
                        "POST",
                        "/copies",
                        Map.of("name", name, "config", settings.toConfig(source, destination), "check_only", check));
        List<?> problems = (List<?>) response.get("problems");
        int tables = ((List<?>) response.get("tables")).size();
        if (output.isJson()) {
            output.printJson(response);
        } else {
            CopyReport.print("warning: ", response.get("warnings"));
            CopyReport.print("problem: ", problems);
            System.out.println(
                    !problems.isEmpty()
                            ? "copy " + name + " cannot be created"
                            : check
                                    ? tables + " table(s) can be copied; nothing was changed"
                                    : "created copy " + name + " of " + tables + " table(s); millrace copy status "
                                            + name + " shows its progress");
        }
        return problems.isEmpty() ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List the copies.")
    int list(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        return output.printTable(
                CopyReport.maps(target.rest().get("/copies")),
                "name",
                "state",
                "healthy",
                "lag_seconds",
                "source",
                "target");
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show each table's progress and any problems. Exits with code 3 if there are problems.")
    int status(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException {
        Map<?, ?> status = (Map<?, ?>) target.rest().get(path(name));
        if (output.isJson()) {
            output.printJson(status);
        } else {
            CopyReport.printStatus(status);
        }
        return Boolean.TRUE.equals(status.get("healthy")) ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Wait for the snapshots, then compare the schemas and all rows of source and target while"
                    + " writes continue. Exits with code 3 if they differ.")
    int verify(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--repair", description = "Copy what differs again, then compare it again.") boolean repair,
            @Option(names = "--rows-only", description = "Do not compare the schemas.") boolean rowsOnly,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result =
                new CopyOperation(target.rest(), name).run(repair ? "repair" : "verify", Map.of("rows_only", rowsOnly));
        boolean equal = Boolean.TRUE.equals(result.get("equal"));
        CopyReport.printResult(
                result,
                output,
                equal
                        ? "source and target are equal" + (hasWarnings(result) ? ", apart from the warnings" : "")
                        : "source and target differ"
                                + (repair
                                        ? ""
                                        : "; millrace copy verify " + name + " --repair copies what differs again"));
        return equal ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "cutover",
            mixinStandardHelpOptions = true,
            description = {
                "Finish a migration after writes to the source have stopped: compare what changed since the last"
                        + " verify, set sequences, complete the schema and drop the replication slot.",
                "Exits with code 3 if source and target differ or the target lacks an object."
            })
    int cutover(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--check", description = "Only check, while writes continue. This shortens the cutover.")
                    boolean check,
            @Option(names = "--full", description = "Compare all rows, not only the changed ones.") boolean full,
            @Option(names = "--rows-only", description = "Do not compare the schemas.") boolean rowsOnly,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result = new CopyOperation(target.rest(), name)
                .run("cutover", Map.of("check_only", check, "full", full, "rows_only", rowsOnly));
        boolean passed = Boolean.TRUE.equals(result.get(check ? "ready_for_cutover" : "cut_over"));
        String conclusion;
        if (check) {
            conclusion = passed
                    ? "ready; stop the source's writers and run millrace copy cutover " + name
                    : "not ready for a cutover; the copy continues";
        } else if (Boolean.TRUE.equals(result.get("repeated"))) {
            conclusion = "copy " + name + " was already cut over" + (hasWarnings(result) ? ", with these warnings" : "")
                    + "; nothing was compared again, and later changes of the source are not copied";
        } else if (passed) {
            conclusion = hasWarnings(result)
                    ? "the target no longer follows the source; resolve the warnings before you write to it"
                    : "the target is ready for writes and no longer follows the source";
        } else {
            conclusion =
                    (Boolean.TRUE.equals(result.get("equal")) ? "the cutover would fail" : "source and target differ")
                            + ", so nothing was changed; the copy continues";
        }
        CopyReport.printResult(result, output, conclusion);
        return passed && !hasWarnings(result) ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "cancel",
            mixinStandardHelpOptions = true,
            description = "Cancel a running verify or cutover. The copy continues.")
    int cancel(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException {
        Map<?, ?> operation = new CopyOperation(target.rest(), name).cancel();
        output.printResult("canceled the " + operation.get("type") + " of copy " + name, operation);
        return 0;
    }

    private static boolean hasWarnings(Map<?, ?> result) {
        return !((List<?>) result.get("warnings")).isEmpty();
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description =
                    "Stop a copy and remove its replication slot, publication and topic. The target tables are kept.")
    int delete(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException {
        Map<?, ?> result = (Map<?, ?>) target.rest().send("DELETE", path(name), null);
        if (!output.isJson()) {
            CopyReport.print("warning: ", result.get("warnings"));
        }
        output.printResult("deleted copy " + name, result);
        return ((List<?>) result.get("warnings")).isEmpty() ? 0 : EXIT_PROBLEM_FOUND;
    }

    static String path(String name) {
        return "/copies/" + Rest.encode(name);
    }
}
