package io.millrace.sql.session;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Secrets;
import java.util.List;
import java.util.regex.Pattern;

/** The rows of {@code pg_stat_activity}. */
final class ActivityListing {

    static final String NAME = "pg_stat_activity";

    /** The text is cut short and may not be valid SQL, so the end of a password cannot be found reliably. */
    private static final Pattern MAY_HOLD_SECRET =
            Pattern.compile("(?is)\\b(create|alter)\\b.*\\b(source|sink)\\b|://|passw|secret|token|jaas");

    private ActivityListing() {}

    static Cursor scan(Session viewer, List<Column> columns) {
        List<Session> sessions = viewer.node.all();
        boolean seesAll = sessions.stream().allMatch(other -> Sessions.haveOneOwner(viewer, other))
                || viewer.backend.managesSessions();
        return Cursor.of(() -> sessions.stream()
                .map(session -> {
                    Activity.State state = session.activity.state;
                    boolean visible = seesAll || Sessions.haveOneOwner(viewer, session);
                    return columns.stream()
                            .map(column -> value(column.name(), session, state, visible))
                            .toArray();
                })
                .iterator());
    }

    private static Object value(String column, Session session, Activity.State state, boolean visible) {
        return switch (column) {
            case "pid" -> (long) session.id;
            case "datname" -> session.database;
            case "usename" -> session.user;
            case "application_name" -> state.application();
            case "backend_type" -> "client backend";
            case "query" -> visible ? masked(state.text()) : "<insufficient privilege>";
            default -> visible ? detail(column, session, state) : null;
        };
    }

    private static Object detail(String column, Session session, Activity.State state) {
        Activity activity = session.activity;
        boolean running = state.running() != null;
        Long started = state.text().isEmpty() ? null : time(activity, state.started());
        return switch (column) {
            case "client_addr" -> session.caller.host();
            case "backend_start" -> activity.openedTime;
            case "xact_start" -> state.blockStart() != null || !running ? state.blockStart() : started;
            case "query_start" -> started;
            case "state_change" -> time(activity, state.changed());
            case "wait_event_type" -> running ? null : "Client";
            case "wait_event" -> running ? null : "ClientRead";
            case "state" ->
                running
                        ? "active"
                        : switch (state.status()) {
                            case IDLE -> "idle";
                            case IN_TRANSACTION -> "idle in transaction";
                            case FAILED -> "idle in transaction (aborted)";
                        };
            case "memory_bytes" -> session.memory.held();
            default -> null;
        };
    }

    private static Long time(Activity activity, long nanos) {
        return activity.openedTime + (nanos - activity.opened) / 1000;
    }

    static String masked(String text) {
        return MAY_HOLD_SECRET.matcher(text).find()
                ? Secrets.mask(text.replaceFirst("(?s)(['\"$(=]|://).*", "$1****"))
                : Secrets.mask(text);
    }
}
