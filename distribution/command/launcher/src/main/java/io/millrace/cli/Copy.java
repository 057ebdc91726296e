package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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

    private static final long POLL_MS = 200;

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

        @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Any setting of a copy; see docs/copy.md.")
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
            print("warning: ", response.get("warnings"));
            print("problem: ", problems);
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
                maps(target.rest().get("/copies")), "name", "state", "healthy", "lag_seconds", "source", "target");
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
            printStatus(status);
        }
        return Boolean.TRUE.equals(status.get("healthy")) ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description =
                    "Wait for the snapshots, then compare all rows of source and target at a consistent point while"
                            + " writes continue. Exits with code 3 if they differ.")
    int verify(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--repair", description = "Copy tables that differ again, then compare them again.")
                    boolean repair,
            @Mixin RestTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result = run(target.rest(), name, repair ? "repair" : "verify");
        boolean equal = Boolean.TRUE.equals(result.get("equal"));
        printResult(
                result,
                output,
                equal
                        ? "source and target are equal"
                        : "source and target differ"
                                + (repair
                                        ? ""
                                        : "; millrace copy verify " + name + " --repair copies these tables again"));
        return equal ? 0 : EXIT_PROBLEM_FOUND;
    }

    @Command(
            name = "cutover",
            mixinStandardHelpOptions = true,
            description = {
                "Finish a migration after writes to the source have stopped: verify, set sequences, add foreign keys"
                        + " and drop the replication slot.",
                "Exits with code 3 if source and target differ or a foreign key could not be added."
            })
    int cutover(@Parameters(paramLabel = "NAME") String name, @Mixin RestTarget target, @Mixin Output output)
            throws IOException, InterruptedException {
        Map<?, ?> result = run(target.rest(), name, "cutover");
        boolean done = Boolean.TRUE.equals(result.get("cut_over"));
        printResult(
                result,
                output,
                done
                        ? "the target is ready for writes and no longer follows the source"
                        : "source and target differ, so nothing was changed; the copy continues");
        return done && ((List<?>) result.get("warnings")).isEmpty() ? 0 : EXIT_PROBLEM_FOUND;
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
            print("warning: ", result.get("warnings"));
        }
        output.printResult("deleted copy " + name, result);
        return ((List<?>) result.get("warnings")).isEmpty() ? 0 : EXIT_PROBLEM_FOUND;
    }

    private static Map<?, ?> run(Rest rest, String name, String operation) throws IOException, InterruptedException {
        for (int i = 0; i < 150 && "starting".equals(((Map<?, ?>) rest.get(path(name))).get("state")); i++) {
            Thread.sleep(POLL_MS);
        }
        Object id = ((Map<?, ?>) rest.send("POST", path(name) + "/" + operation, null)).get("id");
        while (true) {
            Thread.sleep(POLL_MS);
            Map<?, ?> status = (Map<?, ?>) rest.get(path(name));
            if (!(status.get("operation") instanceof Map<?, ?> current) || !id.equals(current.get("id"))) {
                throw new IOException(
                        "copy " + name + " was restarted during the " + operation + "; run the command again");
            }
            if (current.get("result") instanceof Map<?, ?> result) {
                return result;
            } else if (current.get("error") != null) {
                throw new IOException(current.get("error").toString());
            }
        }
    }

    private static void printStatus(Map<?, ?> status) {
        Object lag = status.get("lag_seconds");
        System.out.println(Printable.of(status.get("name") + ": " + status.get("source") + " -> " + status.get("target")
                + ", " + status.get("state") + (lag == null ? "" : ", lag " + lag + " s")));
        Table table = new Table("TABLE", "TARGET", "STATE", "ROWS", "CHANGES", "REJECTED");
        List<Map<?, ?>> tables = maps(status.get("tables"));
        for (Map<?, ?> row : tables) {
            long estimate = ((Number) row.get("estimated_rows")).longValue();
            String progress = row.get("state").equals("snapshot") && estimate > 0
                    ? " " + Math.min(99, 100 * ((Number) row.get("rows")).longValue() / estimate) + "%"
                    : "";
            table.row(
                    row.get("table"),
                    row.get("target"),
                    row.get("state") + progress,
                    row.get("rows"),
                    row.get("changes"),
                    row.get("rejected_rows"));
        }
        table.print(System.out);
        tables.forEach(row -> print("warning: table " + row.get("table") + ": ", row.get("warnings")));
        tables.forEach(row -> print(
                "problem: table " + row.get("table") + ": ",
                Stream.ofNullable(row.get("error")).toList()));
        print("problem: ", status.get("problems"));
    }

    private static void printResult(Map<?, ?> result, Output output, String conclusion) {
        if (output.isJson()) {
            output.printJson(result);
            return;
        }
        Table table = new Table("TABLE", "RESULT", "SOURCE ROWS", "TARGET ROWS", "MISSING", "EXTRA", "DIFFERENT");
        List<Map<?, ?>> tables = maps(result.get("tables"));
        for (Map<?, ?> row : tables) {
            String verdict = Boolean.TRUE.equals(row.get("repaired"))
                    ? "repaired"
                    : Boolean.TRUE.equals(row.get("equal")) ? "equal" : "differs";
            table.row(
                    Boolean.FALSE.equals(row.get("all_counted"))
                            ? new Object[] {
                                row.get("table"),
                                verdict,
                                row.get("source_rows"),
                                row.get("target_rows"),
                                "?",
                                "?",
                                "many"
                            }
                            : new Object[] {
                                row.get("table"),
                                verdict,
                                row.get("source_rows"),
                                row.get("target_rows"),
                                row.get("missing"),
                                row.get("extra"),
                                row.get("different")
                            });
        }
        table.print(System.out);
        tables.forEach(row -> print(
                "table " + row.get("table") + ": ",
                row.get("error") == null ? row.get("examples") : List.of(row.get("error"))));
        print("warning: ", result.get("warnings"));
        System.out.println(conclusion);
    }

    private static void print(String prefix, Object lines) {
        ((List<?>) lines).forEach(line -> System.out.println(Printable.of(prefix + line)));
    }

    private static List<Map<?, ?>> maps(Object list) {
        return ((List<?>) list).stream().<Map<?, ?>>map(Map.class::cast).toList();
    }

    private static String path(String name) {
        return "/copies/" + Rest.encode(name);
    }
}
