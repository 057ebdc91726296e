package io.millrace.cdc;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The behaviour that Debezium's {@code snapshot.mode} setting selects.
 *
 * @param rows whether existing rows are read in a snapshot
 * @param changes whether changes are streamed afterwards
 * @param eachStart whether the snapshot is repeated at every task start
 * @param custom whether a user-supplied class decides about snapshots, so that the behaviour is unknown
 */
public record SnapshotMode(boolean rows, boolean changes, boolean eachStart, boolean custom) {

    private static final String SETTING = "snapshot.mode";
    private static final String INITIAL = "initial";
    private static final String CONFIGURATION_BASED = "snapshot.mode.configuration.based.";

    public static SnapshotMode of(Map<String, String> debezium) {
        return switch (debezium.getOrDefault(SETTING, INITIAL).strip().toLowerCase(Locale.ROOT)) {
            case INITIAL, "when_needed" -> new SnapshotMode(true, true, false, false);
            case "always" -> new SnapshotMode(true, true, true, false);
            case "initial_only" -> new SnapshotMode(true, false, false, false);
            case "configuration_based" -> {
                boolean rows = Boolean.parseBoolean(debezium.get(CONFIGURATION_BASED + "snapshot.data"));
                yield new SnapshotMode(
                        rows, Boolean.parseBoolean(debezium.get(CONFIGURATION_BASED + "start.stream")), rows, false);
            }
            case "custom" -> new SnapshotMode(false, true, false, true);
            default -> new SnapshotMode(false, true, false, false);
        };
    }

    /** Returns the settings for an internal restart, which must not repeat the snapshot. */
    public static Map<String, String> forRestart(Map<String, String> debezium) {
        if (!of(debezium).eachStart) {
            return debezium;
        }
        Map<String, String> once = new HashMap<>(debezium);
        once.put(SETTING, INITIAL);
        return once;
    }

    /**
     * Returns the warning for a new snapshot that cannot report the rows deleted since the last offset.
     *
     * @param reason why the snapshot is needed
     */
    public static String resnapshotWarning(String connector, String reason) {
        String path = "/connectors/" + connector;
        return "connector " + connector + ": " + reason
                + "; taking a new snapshot. Rows deleted in the meantime remain in downstream copies: compare the"
                + " copies with the source, or"
                + " rebuild"
                + " them:"
                + " PUT " + path + "/stop, DELETE " + path + "/offsets, empty the copies, PUT "
                + path + "/resume";
    }
}
