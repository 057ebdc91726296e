package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Dumps and loads databases with the servers' own programs. */
final class ServerDumps {

    private ServerDumps() {}

    /** Leaves out the copy's own tables, and the comments, keys and column versions that differ between any two dumps. */
    static String schema(CopiedDatabase database) throws IOException, InterruptedException {
        return (database.isPostgres()
                        ? dump(database, "--schema-only")
                        : dump(database, "--no-data", "--routines", "--triggers", "--events"))
                .map(line -> line.replace("`" + database.name() + "`", "`database`"))
                .filter(line -> !line.matches("ALTER .* SET \\(pg_attver=\\d+\\);"))
                .map(line -> line.replaceFirst("pg_attver=\\d+, |, pg_attver=\\d+", ""))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the sorted statements that insert the rows and set the sequences. */
    static List<String> rows(CopiedDatabase database) throws IOException, InterruptedException {
        return (database.isPostgres()
                        ? dump(database, "--data-only", "--inserts")
                        : dump(database, "--no-create-info", "--skip-triggers", "--skip-extended-insert", "--hex-blob"))
                .sorted()
                .toList();
    }

    static void load(CopiedDatabase database, Path script) throws IOException, InterruptedException {
        if (database.isPostgres()) {
            run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-f", script.toString(), database.url());
        } else {
            run(
                    "mariadb",
                    "--no-defaults",
                    "-uroot",
                    "-h127.0.0.1",
                    port(database),
                    "--abort-source-on-error",
                    "--default-character-set=utf8mb4",
                    "-e",
                    "source " + script,
                    database.name());
        }
    }

    private static Stream<String> dump(CopiedDatabase database, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        if (database.isPostgres()) {
            command.addAll(
                    List.of(lastOnPath("pg_dump"), "-N", "millrace_*", "--no-publications", "-d", database.url()));
        } else {
            command.addAll(
                    database.kind().equals("mysql")
                            ? List.of(lastOnPath("mysqldump"), "--no-defaults", "--set-gtid-purged=OFF")
                            : List.of("mariadb-dump", "--no-defaults"));
            command.addAll(List.of("-uroot", "-h127.0.0.1", port(database), database.name()));
            database.rows("SHOW TABLES LIKE 'millrace%'")
                    .forEach(table -> command.add("--ignore-table=" + database.name() + "." + table));
        }
        command.addAll(List.of(options));
        return run(command.toArray(String[]::new))
                .lines()
                .filter(line -> !line.matches("(--|\\\\(un)?restrict |pg_dump: ).*|"));
    }

    private static String port(CopiedDatabase database) {
        return "-P" + database.address().split(":")[1];
    }

    /** {@code .ci/run} appends the newest servers to the path, after the system's programs of the same names. */
    private static String lastOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .reduce(program, (_, later) -> later);
    }

    static String run(String... command) throws IOException, InterruptedException {
        Result result = Result.of(CopyFixture.TIMEOUT, List.of(command), Map.of());
        assertThat(result.exitCode()).as(result::output).isZero();
        return result.output();
    }
}
