package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Turns the errors of an object's job, connector and database into a cause and a fix. An error may quote a row, so only
 * those parts of it are repeated that are known to hold none.
 *
 * @param database such as {@code PostgreSQL at localhost:5432/shop}
 */
record Diagnosis(CatalogEntry entry, String database) {

    private static final String RETRIES = ", and it continues within a minute";
    private static final String FOREIGN_RECORD =
            ". If a client wrote to a database source's topic, run ALTER SOURCE ..."
                    + " REFRESH TABLE, and CREATE OR REPLACE the view with the same query";
    private static final Pattern UNREACHABLE = Pattern.compile("(?i)connection refused|unknown host"
            + "|connect timed out|read timed out|no route to host|network is unreachable|connection reset"
            + "|the database system is (starting up|shutting down|in recovery mode)|the connection attempt failed"
            + "|is not currently accepting connections|too many (clients|connections)");
    private static final Pattern REFUSED = Pattern.compile("Connection to \\S+ refused");
    private static final Pattern LOGIN = Pattern.compile("password authentication failed|no pg_hba\\.conf entry"
            + "|role \"[^\"]+\" (does not exist|is not permitted to log in)|Access denied for user"
            + "|no password was provided");
    private static final Pattern NO_DATABASE = Pattern.compile("database \"[^\"]+\" does not exist|Unknown database");
    private static final Pattern PRIVILEGE = Pattern.compile(
            "permission denied (for (table|schema|database|sequence|function) [\\w\"]+|to start WAL sender|to use replication slots)"
                    + "|must be owner of (table|publication) \\w+|\\w+ command denied|lacks the REPLICATION \\w+");
    private static final Pattern READ_ONLY = Pattern.compile("in a read-only transaction|--read-only option");
    private static final Pattern LOST_CHANGES = Pattern.compile(
            "(replication slot|publication) \\w+ (no longer exists|has lost changes)|another client has consumed from replication slot \\w+"
                    + "|the server was restored to a state before the stored offset");
    private static final Pattern REJECTED_ROW = Pattern.compile(
            "null value in column \"[^\"]+\"|violates (check|foreign key|unique|exclusion) constraint \"[^\"]+\""
                    + "|violates row-level security policy|numeric field overflow|value too long for type [a-z ]+\\(\\d+\\)"
                    + "|(invalid input syntax|out of range) for type [a-z ]*[a-z]|(smallint|integer|bigint) out of range"
                    + "|column \"[^\"]+\" is of type [a-z ]*[a-z]|CONSTRAINT `[^`]+` failed|a foreign key constraint fails"
                    + "|(Data too long|Out of range value) for column '[^']+'|Column '[^']+' cannot be null");
    private static final Pattern BAD_RECORD = Pattern.compile("^\\w{5}: (record [\\w.-]+@\\d+): ");
    /** The messages of views that end with their fix, and those of the engine's guards. */
    private static final Pattern OWN_FAILURE =
            Pattern.compile("; (drop (the views?|its object) |upgrade the node|run (ALTER SOURCE|DROP MATERIALIZED) )"
                    + "|^no progress for more than [^;]*;");

    /** Splits a message of the form "cause; fix". */
    static Problem parse(boolean stuck, String message, String defaultFix) {
        int end = message.lastIndexOf("; ");
        return end < 0
                ? new Problem(stuck, message, defaultFix)
                : new Problem(stuck, message.substring(0, end), message.substring(end + 2));
    }

    static String text(Problem problem) {
        return problem.cause() + "; " + problem.fix();
    }

    static boolean hasLostChanges(String connectorError) {
        return LOST_CHANGES.matcher(connectorError).find();
    }

    Problem paused() {
        return new Problem(true, "it is paused", "run " + alter("RESUME"));
    }

    /** For an object that is not ready. */
    Problem unfinished() {
        boolean isDropping = entry.status() == CatalogEntry.Status.DROPPING;
        return new Problem(
                true,
                "its " + (isDropping ? "DROP" : "CREATE") + " has not finished",
                "unless that statement is still running, run DROP " + subject() + " CASCADE"
                        + (isDropping ? "" : ", and create it again"));
    }

    /** For a statement that Millrace runs to check the database. Such an error quotes no row. */
    Problem ofCheck(String error) {
        return ofDatabase(error)
                .orElseGet(() -> new Problem(
                        false,
                        "cannot check " + database + ": "
                                + error.replaceFirst("^database \\S+: ", "")
                                        .lines()
                                        .findFirst()
                                        .orElse(""),
                        "correct that in the database"));
    }

    /** @param persists whether it has had this state for a while. A change of its settings or a refill stops it for a moment */
    Optional<Problem> ofConnector(LocalRest.Status connector, boolean persists) {
        return switch (connector.state()) {
            case "MISSING" -> Optional.of(new Problem(true, "its connector was deleted", recreate()));
            case "PAUSED", "STOPPED" ->
                Optional.of(new Problem(true, "its connector was stopped", "run " + alter("RESUME")))
                        .filter(_ -> persists || connector.state().equals("PAUSED"));
            case "UNASSIGNED" ->
                Optional.of(new Problem(
                                true,
                                "no node runs its connector",
                                "start the nodes that are down, or wait for another to take it over"))
                        .filter(_ -> persists);
            default ->
                connector.detail().isEmpty() && !connector.state().equals("FAILED")
                        ? Optional.empty()
                        : Optional.of(ofConnectorError(connector.detail()));
        };
    }

    private Problem ofConnectorError(String error) {
        if (error.contains(": a record could not be written: ")) {
            return new Problem(
                    true, "writing to its topics fails", "correct the error that " + show() + " has" + RETRIES);
        }
        return find(REJECTED_ROW, error)
                .map(reason -> new Problem(
                        true,
                        database + " rejects a row: " + reason,
                        "change the table so that it accepts the row, or correct the row, which " + show()
                                + " names. If the sink is still stuck after a minute, drop it and its table,"
                                + " and create it again"))
                .or(() -> find(LOST_CHANGES, error)
                        .map(loss -> new Problem(
                                true,
                                "changes in " + database + " were lost: " + loss,
                                "run "
                                        + alter("REFRESH TABLE "
                                                + quoted(entry.members().getFirst()))
                                        + ", which then reads all of its tables again")))
                .or(() -> ofDatabase(error).map(problem -> new Problem(true, problem.cause(), problem.fix())))
                .orElseGet(() -> new Problem(
                        true,
                        (entry.isDatabaseSource() ? "reading from " : "writing to ") + database + " fails",
                        "correct the error that " + show() + " has" + RETRIES));
    }

    /** A login that fails does not end the connections that are open. */
    private Optional<Problem> ofDatabase(String error) {
        String connect = "cannot connect to " + database + ": ";
        String setting = entry.isDatabaseSource() ? "database.url" : "connection.password";
        return find(LOGIN, error)
                .map(reason -> new Problem(
                        false,
                        "cannot log in to " + database + ": " + reason,
                        "restore the user's login in the database, or set the new " + setting
                                + " with 'millrace connector config " + entry.workerName() + "'"))
                .or(() -> find(NO_DATABASE, error)
                        .map(_ -> new Problem(
                                true,
                                connect + "the database does not exist",
                                "create or restore the database" + RETRIES)))
                .or(() -> find(PRIVILEGE, error)
                        .map(reason -> new Problem(
                                true,
                                database + " refuses its user: " + reason,
                                "grant that privilege in the database" + RETRIES)))
                .or(() -> find(READ_ONLY, error)
                        .map(_ -> new Problem(true, database + " is read-only", "make it writable" + RETRIES)))
                .or(() -> find(UNREACHABLE, REFUSED.matcher(error).replaceFirst("connection refused"))
                        .map(reason -> new Problem(
                                true,
                                connect + reason.toLowerCase(Locale.ROOT).replaceFirst("^is ", "it is "),
                                "start the database or make it reachable" + RETRIES)));
    }

    Optional<Problem> ofJob(String state, String detail) {
        if (state.equals("MISSING")) {
            return Optional.of(new Problem(true, "its job was deleted", recreate()));
        } else if (state.equals("WAITING")) {
            return Optional.of(waiting(detail));
        } else if (OWN_FAILURE.matcher(detail).find()) {
            int fix = detail.indexOf("; ");
            return Optional.of(new Problem(
                    true,
                    detail.substring(0, fix).replaceFirst("^[\\w.$]+Exception: ", ""),
                    detail.startsWith("no progress")
                            ? "correct the error that " + show() + " has"
                            : detail.substring(fix + 2)));
        }
        String correct = "correct the error that " + show() + " has";
        if (state.equals("FAILED") || (state.equals("RESTARTING") && detail.contains("heap"))) {
            return Optional.of(new Problem(
                    true,
                    "its job has " + (detail.contains("heap") ? "run out of heap" : "failed"),
                    correct + ", and " + restartJob()));
        }
        return switch (state) {
            case "RESTARTING" ->
                Optional.of(new Problem(true, "its job is restarting after an error", "if that repeats, " + correct));
            case "STOPPED" ->
                Optional.of(new Problem(true, "its job has stopped", "unless a node is stopping, " + restartJob()));
            default -> Optional.empty();
        };
    }

    Problem missingTopic(String topic) {
        return new Problem(
                true,
                "topic " + topic + " does not exist",
                entry.kind() == ObjectKind.SOURCE ? "create the topic" : recreate());
    }

    /**
     * For topics that the object owns. DROP leaves a later topic of such a name alone. ALTER SOURCE deletes it, but waits
     * for the connector, which needs all other topics.
     */
    Problem deletedTopics(List<String> topics) {
        String cause = topics.size() == 1
                ? "topic " + topics.getFirst() + " was deleted with its rows"
                : "topics " + String.join(", ", topics) + " were deleted with their rows";
        if (topics.size() == 1
                && entry.isDatabaseSource()
                && SourceTables.members(entry).size() > 1) {
            String table = quoted(SourceTables.members(entry).get(topics.getFirst()));
            return new Problem(
                    true,
                    cause,
                    "run " + alter("DROP TABLE " + table + " CASCADE") + " and " + alter("ADD TABLE " + table)
                            + ", and create the table's readers again");
        }
        return new Problem(
                true,
                cause,
                "run DROP " + subject() + " CASCADE, delete any of its topics that exists again,"
                        + " and create it and its readers again");
    }

    /** For the topic that a view or sink writes. */
    Problem truncatedTopic(String topic) {
        return new Problem(true, "topic " + topic + " has lost records", recreate());
    }

    /** A source's next commit ends such a transaction, and a snapshot makes it write one. */
    Problem hangingTransaction(TopicPartition partition, long offset) {
        String fix = entry.dataflow() != null
                ? recreate()
                : Optional.of(entry)
                        .filter(CatalogEntry::isDatabaseSource)
                        .map(source -> SourceTables.members(source).get(partition.topic()))
                        .map(table -> "run " + alter("REFRESH TABLE " + quoted(table)))
                        .orElse("abort it with kafka-transactions, and create the readers again");
        return new Problem(
                true,
                "the transaction at offset " + offset + " of partition " + partition + " does not end",
                "if the partition has lost records, " + fix);
    }

    /** For a topic of the object that has lost rows. A new reader would lack them too, so the object comes first. */
    Optional<String> refill(String topic) {
        if (entry.isDatabaseSource()) {
            return Optional.ofNullable(SourceTables.members(entry).get(topic))
                    .map(table -> "run " + alter("REFRESH TABLE " + quoted(table))
                            + ", then drop the view or sink and create it again");
        }
        return entry.kind() == ObjectKind.MATERIALIZED_VIEW ? Optional.of(recreate()) : Optional.empty();
    }

    private Problem waiting(String detail) {
        if (detail.startsWith("waits for topic ")) {
            return missingTopic(detail.substring("waits for topic ".length()));
        } else if (detail.equals("waits for " + ViewJob.KIND)) {
            return new Problem(
                    true, "a node that runs its job is starting or stopping", "wait until that has finished");
        } else if (detail.startsWith("it runs with the rights")) {
            return new Problem(true, detail, "grant that");
        }
        return parse(true, detail, "wait until it continues");
    }

    /** For a view or sink that must not read a table any further. */
    Problem ofSchemaChange(String obstacle) {
        Problem problem = parse(true, obstacle, "");
        if (!obstacle.startsWith("column ")) {
            return problem;
        }
        boolean isReplaceable = entry.kind() == ObjectKind.MATERIALIZED_VIEW
                && entry.dataflow().isTransactional()
                && !entry.dataflow().output().appendOnly();
        String restore = obstacle.contains(" was renamed") ? "" : "restore the column, and it continues; or ";
        String replace = "adapt its query with CREATE OR REPLACE " + subject()
                + ", with casts that keep the types of its columns; or ";
        return new Problem(
                true,
                problem.cause(),
                restore + (isReplaceable ? replace : "") + "run DROP " + subject()
                        + " CASCADE, drop the tables of those sinks, and create all again");
    }

    Optional<Problem> ofBadRows(Problems rows) {
        if (rows.badRows() <= 0) {
            return Optional.empty();
        }
        Matcher record = BAD_RECORD.matcher(rows.lastError());
        boolean isUnreadable = record.find();
        String last = isUnreadable
                ? "cannot read " + record.group(1)
                : Stream.of(SqlState.values())
                        .filter(state -> rows.lastError().startsWith(state.code() + ":"))
                        .map(state -> state.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                        .findFirst()
                        .orElse("an expression fails");
        String fix = entry.dataflow().reads().anyMatch(read -> !read.format().isAppendOnly())
                ? "correct or delete them in its input" + (isUnreadable ? FOREIGN_RECORD : "")
                : isUnreadable
                        ? "correct their producer. The count stays until you create the view again after the topic has deleted them"
                        : "create the view again with a query that accepts them, because its input is append-only";
        return Optional.of(new Problem(
                false,
                "it lacks " + rows.badRows() + (rows.badRows() == 1 ? " bad row (" : " bad rows (") + last + ")",
                "list them with SELECT * FROM information_schema.bad_rows, and " + fix));
    }

    private static Optional<String> find(Pattern pattern, String error) {
        return pattern.matcher(error).results().findFirst().map(MatchResult::group);
    }

    /** Returns the kind and the name as a statement spells them. */
    String subject() {
        RelationName name = entry.name();
        String schema = name.schema().equals(RelationName.DEFAULT_SCHEMA) ? "" : Identifiers.quote(name.schema()) + ".";
        return entry.kind().keywords() + " " + schema + Identifiers.printable(Identifiers.quote(name.name()));
    }

    private String alter(String action) {
        return "ALTER " + subject() + " " + action;
    }

    private String show() {
        return "SHOW " + entry.kind().keywords() + "S";
    }

    private String restartJob() {
        return "run 'millrace job restart " + entry.jobName() + "'";
    }

    private String recreate() {
        return "run DROP " + subject() + " CASCADE, and create it and its readers again";
    }

    private static String quoted(CatalogEntry.Member table) {
        return Identifiers.printable(Identifiers.quote(table.relation().name().name()));
    }
}
