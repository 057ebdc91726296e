package io.millrace.cli;

import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The target position of {@code group reset}. With the options of {@code kafka-consumer-groups}, its rule applies
 * that nothing changes without {@code --execute}.
 */
final class ResetTarget {

    @Option(names = "--to", paramLabel = "POSITION", description = "The new position: " + Position.FORMATS + ".")
    private String to;

    @Option(names = "--dry-run", description = "Show the new offsets without committing them.")
    private boolean dryRun;

    @Option(
            names = "--to-earliest",
            description =
                    "Reset to the earliest offset. As in kafka-consumer-groups, all --to-* options require --execute.")
    private boolean earliest;

    @Option(names = "--to-latest", description = "Reset to the latest offset.")
    private boolean latest;

    @Option(names = "--to-offset", paramLabel = "N", description = "Reset to this offset.")
    private String offset;

    @Option(
            names = "--to-datetime",
            paramLabel = "TIME",
            description = "Reset to this time; UTC unless it includes a zone offset.")
    private String time;

    @Option(names = "--execute", description = "Commit the new offsets; not needed with --to.")
    private boolean execute;

    Position position(CommandLine line) {
        List<String> targets = Stream.of(to, offset, time, earliest ? "earliest" : null, latest ? "latest" : null)
                .filter(Objects::nonNull)
                .toList();
        if (targets.size() != 1) {
            throw new ParameterException(line, "specify exactly one target position, such as --to beginning");
        }
        if (dryRun && execute) {
            throw new ParameterException(line, "--dry-run and --execute are mutually exclusive");
        }
        try {
            return Position.parse(
                    targets.getFirst(), Clock.system(time == null ? ZoneId.systemDefault() : ZoneOffset.UTC));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(line, e.getMessage(), e);
        }
    }

    boolean isDryRun() {
        return dryRun || awaitsExecute();
    }

    boolean awaitsExecute() {
        return to == null && !execute && !dryRun;
    }

    /**
     * Checks whether the reset would have a different effect than the user asked for.
     *
     * @param offsets the position resolved for each partition
     * @return warnings
     * @throws IOException if the offset is beyond the end of every partition, so that the group would skip all records
     */
    static List<String> check(
            Position position, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends, Instant now)
            throws IOException {
        if (position instanceof Position.Offset number && number.isTimestamp(ends.values())) {
            return check(new Position.Time(Instant.ofEpochMilli(number.offset())), offsets, ends, now);
        }
        if (position instanceof Position.Time(Instant time) && time.isAfter(now)) {
            return List.of(time
                    + " is in the future; partitions without a record at or after that time are reset to their"
                    + " end offset");
        }
        if (!(position instanceof Position.Offset(long requested)) || ends.isEmpty()) {
            return List.of();
        }
        long highest = Collections.max(ends.values());
        if (requested > highest) {
            throw new IOException(
                    "offset " + requested + " is beyond the end of every partition (the highest is " + highest
                            + "), so nothing was changed; to skip all records use --to end, and specify a time as"
                            + " 2026-01-31T14:00 or in milliseconds");
        }
        return offsets.entrySet().stream()
                .filter(each -> each.getValue() != requested)
                .map(each -> each.getKey() + " has no offset " + requested + "; using its "
                        + (each.getValue() < requested ? "end" : "start") + " offset " + each.getValue())
                .sorted()
                .toList();
    }
}
