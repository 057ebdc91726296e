package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schema",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "List, register, check and delete Avro, Protobuf and JSON schemas.",
            "The subject of a topic's values is TOPIC-value, and that of its keys TOPIC-key."
        })
final class Schemas implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List the subjects with their latest versions, or the versions of one subject.")
    int list(
            @Mixin RestTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "SUBJECT", arity = "0..1") String subject)
            throws IOException {
        Rest node = target.rest();
        if (subject != null) {
            // Fails if the subject does not exist.
            node.get(path(subject) + "/versions");
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Object item : (List<?>) node.get(
                subject == null ? "/schemas?latestOnly=true" : "/schemas?subjectPrefix=" + Rest.encode(subject))) {
            Map<?, ?> version = (Map<?, ?>) item;
            if (subject == null || subject.equals(version.get("subject"))) {
                rows.add(Topics.row(
                        "subject",
                        version.get("subject"),
                        "version",
                        version.get("version"),
                        "id",
                        version.get("id"),
                        "type",
                        type(version)));
            }
        }
        return output.printTable(rows, "subject", "version", "id", "type");
    }

    @Command(name = "show", mixinStandardHelpOptions = true, description = "Print a schema.")
    int show(
            @Mixin RestTarget target,
            @Mixin Output output,
            @Parameters(index = "0", paramLabel = "SUBJECT") String subject,
            @Parameters(
                            index = "1",
                            paramLabel = "VERSION",
                            defaultValue = "latest",
                            description = "Default: ${DEFAULT-VALUE}.")
                    String version)
            throws IOException {
        Map<?, ?> found = (Map<?, ?>) target.rest().get(path(subject) + "/versions/" + Rest.encode(version));
        if (output.isJson()) {
            return output.printJson(found);
        }
        String schema = found.get("schema").toString();
        String text = type(found).equals("PROTOBUF") ? schema : Json.indented(Json.read(schema));
        text.lines().map(line -> Printable.of(line.replace("\t", "    "))).forEach(System.out::println);
        return 0;
    }

    @Command(
            name = "register",
            mixinStandardHelpOptions = true,
            description = "Add a schema to a subject, if it is compatible with the earlier versions.")
    int register(@Mixin RestTarget target, @Mixin Output output, @Mixin SchemaFile file) throws IOException {
        String subject = file.subject();
        Rest node = target.rest();
        node.sendJson("POST", path(subject) + "/versions", file.request());
        Map<?, ?> found = (Map<?, ?>) node.sendJson("POST", path(subject), file.request());
        return output.printResult(
                "version " + found.get("version") + " of " + subject + " has the id " + found.get("id"),
                Topics.row("subject", subject, "version", found.get("version"), "id", found.get("id")));
    }

    @Command(
            name = "check",
            mixinStandardHelpOptions = true,
            description = "Check whether a subject would accept a schema. Exits with 1 if not.")
    int check(@Mixin RestTarget target, @Mixin Output output, @Mixin SchemaFile file) throws IOException {
        String subject = file.subject();
        Map<?, ?> verdict = (Map<?, ?>) target.rest()
                .sendJson("POST", "/compatibility" + path(subject) + "/versions?verbose=true", file.request());
        List<?> problems = (List<?>) verdict.get("messages");
        String message = problems.isEmpty()
                ? "compatible with " + subject
                : problems.stream()
                        .map(problem -> "\n  " + Printable.of(problem.toString()))
                        .collect(Collectors.joining("", "incompatible with " + subject + ":", ""));
        output.printResult(message, Topics.row("compatible", problems.isEmpty(), "problems", problems));
        return problems.isEmpty() ? 0 : 1;
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a subject or one version. Records that use it stay readable.")
    int delete(
            @Mixin RestTarget target,
            @Parameters(index = "0", paramLabel = "SUBJECT") String subject,
            @Parameters(index = "1", paramLabel = "VERSION", arity = "0..1") String version,
            @Option(
                            names = "--permanent",
                            description = "Erase what was deleted before. Records that use it become unreadable.")
                    boolean permanent)
            throws IOException {
        Object deleted = target.rest()
                .send(
                        "DELETE",
                        path(subject) + (version == null ? "" : "/versions/" + Rest.encode(version)) + "?permanent="
                                + permanent,
                        null);
        System.out.println((permanent ? "permanently deleted " : "deleted ")
                + (version == null ? "" : "version " + deleted + " of ")
                + subject);
        return 0;
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description =
                    "Copy the schemas, rules, settings and encryption keys of another registry, with the same ids and versions. Copies all or nothing, and can be repeated.")
    int importFrom(
            @Mixin RestTarget target,
            @Parameters(paramLabel = "URL") String url,
            @Option(
                            names = "--source-user",
                            paramLabel = "NAME:PASSWORD",
                            defaultValue = "${env:MILLRACE_SOURCE_USER}",
                            description = "Credentials for the other registry (default: $$MILLRACE_SOURCE_USER).")
                    String user,
            @Option(
                            names = "--source-ca",
                            paramLabel = "FILE",
                            description = "CA certificate of the other registry, in PEM format.")
                    String caFile,
            @Option(
                            names = "--force",
                            description =
                                    "Also copy schemas that this registry cannot parse, and settings that it does not support.")
                    boolean force)
            throws IOException {
        if (url.contains("/contexts/")) {
            throw new IOException("all contexts are imported together; use the URL without /contexts/");
        }
        System.out.println(new SchemaImport(new Rest(url, RestCredentials.of(user, caFile)), target.rest()).run(force));
        return 0;
    }

    static String path(String subject) {
        return "/subjects/" + Rest.encode(subject);
    }

    private static String type(Map<?, ?> version) {
        return Objects.toString(version.get("schemaType"), "AVRO");
    }
}
