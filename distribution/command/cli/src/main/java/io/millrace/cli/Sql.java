package io.millrace.cli;

import io.millrace.cli.sql.LineEditor;
import io.millrace.cli.sql.Script;
import io.millrace.cli.sql.ScriptReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "sql",
        mixinStandardHelpOptions = true,
        description = "Run SQL statements: interactively, from -c or -f, or from standard input.")
final class Sql implements Callable<Integer> {

    private static final String NAMES = """
        SELECT unnest(ARRAY[quote_ident(column_name),
          CASE table_schema WHEN 'public' THEN '' ELSE quote_ident(table_schema) || '.' END || quote_ident(table_name)])
        FROM information_schema.columns WHERE table_schema NOT IN ('pg_catalog', 'information_schema')\
        """;
    private static final String RELATIONS = """
        SELECT table_schema AS schema, table_name AS name, lower(table_type) AS type FROM information_schema.tables
        WHERE table_schema NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2\
        """;
    private static final Map<String, String> SHORTCUTS =
            Map.of("\\d", RELATIONS, "\\dt", "SHOW TABLES", "\\dv", "SHOW VIEWS", "\\dm", "SHOW MATERIALIZED VIEWS");
    private static final String HELP = """
        End each statement with a semicolon. Tab completes, Ctrl-R searches the history, Ctrl-C cancels.
          \\d              list the relations; \\dt, \\dv and \\dm list tables, views and materialized views
          \\d NAME         describe a relation or topic
          SHOW TOPICS;    list the topics, each of which can be queried
          \\q              quit\
        """;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Mixin
    private RestTarget target;

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "Run these statements and exit. Repeatable.")
    private List<String> commands = List.of();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Run the statements in this file and exit.")
    private Path file;

    @Option(names = "--json", description = "Print each row as a JSON object, and nothing else.")
    private boolean json;

    private SqlClient client;
    /** Null until the next completion needs them. */
    private List<String> names;

    @Override
    public Integer call() throws IOException {
        if (file != null && !commands.isEmpty()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "specify either -c or -f");
        }
        if (file != null && (!Files.isReadable(file) || Files.isDirectory(file))) {
            throw new IOException(file + " is not a readable file");
        }
        client = new SqlClient(target.rest(), json);
        if (file == null && commands.isEmpty() && Terminal.isInputTerminal()) {
            interact();
            return 0;
        }
        if (commands.isEmpty()) {
            try (InputStream input = file == null ? System.in : Files.newInputStream(file)) {
                return run(new ScriptReader(input, file == null ? "standard input" : file.toString())) ? 0 : 1;
            }
        }
        for (String script : commands) {
            if (!run(script)) {
                return 1;
            }
        }
        return 0;
    }

    private boolean run(ScriptReader script) throws IOException {
        for (List<Script.Statement> part = script.next(); part != null; part = script.next()) {
            if (!run(part)) {
                return false;
            }
        }
        return true;
    }

    private boolean run(String script) throws IOException {
        return run(Script.of(script).statements());
    }

    /** Stops at the first error. */
    private boolean run(List<Script.Statement> statements) throws IOException {
        for (Script.Statement statement : statements) {
            String text = statement.text().strip();
            String sql = text.startsWith("\\d ")
                    ? "DESCRIBE " + text.substring(3)
                    : SHORTCUTS.getOrDefault(text, statement.text());
            if (!client.run(new Script.Statement(sql, statement.line()), file == null ? null : file.toString())) {
                return false;
            }
        }
        return true;
    }

    private void interact() throws IOException {
        // Fails now if the node cannot be reached or rejects the user.
        client.column("SELECT 1");
        String state = System.getenv("XDG_STATE_HOME");
        Path history = (state == null || state.isBlank()
                        ? Path.of(System.getProperty("user.home"), ".local", "state")
                        : Path.of(state))
                .resolve("millrace/sql-history");
        try (LineEditor editor = new LineEditor(history, this::names, client::cancel)) {
            System.out.println("Type \\? for help, and \\q to quit.");
            for (String input = editor.read();
                    input != null && !input.strip().matches("(\\\\q|exit|quit);?");
                    input = editor.read()) {
                names = null;
                try {
                    if (input.strip().matches("\\\\[?h]|help")) {
                        System.out.println(HELP);
                    } else {
                        run(input);
                    }
                } catch (IOException e) {
                    System.err.println("millrace: " + e.getMessage());
                }
            }
        }
    }

    private Collection<String> names() {
        if (names == null) {
            names = new ArrayList<>();
            try {
                names.addAll(client.column(NAMES));
                client.column("SHOW TOPICS")
                        .forEach(topic -> names.add(topic.matches("[a-z_][a-z0-9_]*") ? topic : '"' + topic + '"'));
            } catch (IOException e) {
                // Keywords still complete, and the next statement reports the problem.
            }
        }
        return names;
    }
}
