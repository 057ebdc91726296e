package io.millrace.connect.herder;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.connect.task.WorkerTask;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Words a connector's worst problem as a cause and a fix. Errors about a record are cut before they can quote it. */
final class ConnectorProblems {

    private static final Pattern GENERIC_EXCEPTION =
            Pattern.compile("^org\\.apache\\.kafka\\.connect\\.errors\\.(Connect|Retriable|Data)Exception: ");
    /** What {@link Traces#reason} appends. */
    private static final Pattern ROOT_CAUSE = Pattern.compile(" \\([\\w.]+\\.[A-Z][\\w$]*(: .*)?\\)$");
    /** PostgreSQL quotes the row or the statement there. */
    private static final Pattern DETAIL = Pattern.compile("; (Detail|Where): .*");

    private static final Pattern FAILED_STAGE = Pattern.compile(
            "Tolerance exceeded in error handler: (?<stage>[A-Z_]+) (?:[\\w.]+\\.)?(?<class>[\\w$]+): ");
    /** The JDBC sink's error for a record. Those that begin in this way concern the table or the record's structure. */
    private static final Pattern REJECTED_RECORD = Pattern.compile("(?<record>record \\S+ offset \\d+): "
            + "(?:(?<harmless>table |cannot find |its |it is |it has )|(?<column>column [^:]+): )?");

    private ConnectorProblems() {}

    static Optional<Problem> of(HostedConnector.Status connector) {
        String name = connector.name();
        if (connector.state() == RunState.PAUSED || connector.state() == RunState.STOPPED) {
            return Optional.of(new Problem(
                    true,
                    "it is " + connector.state().name().toLowerCase(Locale.ROOT),
                    "run millrace connector resume " + name));
        }
        Optional<Problem> ofTask = connector.tasks().stream()
                .filter(task -> !task.error().isEmpty())
                .min(Comparator.comparing(task -> !needsRestart(task)))
                .map(task -> of(name, task.error(), true, needsRestart(task)));
        if (connector.trace().isEmpty() || (connector.state() == RunState.RUNNING && ofTask.isPresent())) {
            return ofTask;
        }
        return Optional.of(of(
                name, connector.trace(), connector.state() != RunState.RUNNING, connector.state() == RunState.FAILED));
    }

    private static boolean needsRestart(TaskRunner.Status task) {
        return (task.state() == RunState.FAILED && task.restartAtMs() == 0)
                || task.error().startsWith(WorkerTask.STALLED);
    }

    static Problem of(String connector, String trace, boolean stuck, boolean needsRestart) {
        String reason = GENERIC_EXCEPTION.matcher(Traces.reason(trace)).replaceFirst("");
        Problem problem = ofRecord(connector, reason).orElseGet(() -> {
            String text = DETAIL.matcher(reason).replaceFirst("");
            Matcher root = ROOT_CAUSE.matcher(text);
            int end = root.find() ? root.start() : text.length();
            Problem own = Problem.parse(stuck, text.substring(0, end), "fix the cause");
            return new Problem(stuck, own.cause() + text.substring(end), own.fix());
        });
        return new Problem(
                stuck,
                problem.cause(),
                problem.fix()
                        + (needsRestart
                                ? "; then run millrace connector restart " + connector
                                : "; the connector retries by itself"));
    }

    private static Optional<Problem> ofRecord(String connector, String reason) {
        String fix = "millrace connector status " + connector + " shows the error; correct its cause, or skip such"
                + " records with errors.tolerance=all";
        Matcher record = REJECTED_RECORD.matcher(reason);
        if (record.find()) {
            return record.group("harmless") != null
                    ? Optional.empty()
                    : Optional.of(new Problem(
                            true,
                            record.group("record")
                                    + (record.group("column") == null
                                            ? " is rejected"
                                            : " does not fit " + record.group("column")),
                            fix));
        }
        Matcher stage = FAILED_STAGE.matcher(reason);
        if (!stage.find()) {
            return Optional.empty();
        }
        String step = stage.group("stage").toLowerCase(Locale.ROOT).replace('_', ' ');
        return Optional.of(new Problem(true, "a record fails in the " + step + " " + stage.group("class"), fix));
    }
}
