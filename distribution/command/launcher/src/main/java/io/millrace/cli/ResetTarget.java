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

/** Where {@code group reset} moves a group. The spellings of {@code kafka-consumer-groups} keep its rule that nothing changes without {@code --execute}. */
final class ResetTarget {

    @Option(names = "--to", paramLabel = "WHERE", description = Position.WORDS + ".")
    private String to;

    @Option(names = "--dry-run", description = "Only show what would be.")
    private boolean dryRun;

    @Option(names = "--to-earliest", description = "As in kafka-consumer-groups; this and the next three need --execute.")
    private boolean earliest;

    @Option(names = "--to-latest", description = "The end.")
    private boolean latest;

    @Option(names = "--to-offset", paramLabel = "N", description = "An offset.")
    private String offset;

    @Option(names = "--to-datetime", paramLabel = "TIME", description = "A time; UTC unless it names a zone.")
    private String time;

    @Option(names = "--execute", description = "Do it; not needed with --to.")
    private boolean execute;

    Position position(CommandLine line) {
        List<String> given = Stream.of(to, offset, time, earliest ? "earliest" : null, latest ? "latest" : null).filter(Objects::nonNull).toList();
        if (given.size() != 1) {
            throw new ParameterException(line, "say once where to move the group, such as --to beginning");
        }
        if (dryRun && execute) {
            throw new ParameterException(line, "--dry-run and --execute exclude each other");
        }
        try {
            return Position.parse(given.getFirst(), Clock.system(time == null ? ZoneId.systemDefault() : ZoneOffset.UTC));
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(line, wrong.getMessage(), wrong);
        }
    }

    boolean isDryRun() {
        return dryRun || awaitsExecute();
    }

    boolean awaitsExecute() {
        return to == null && !execute && !dryRun;
    }

    /**
     * Looks for a reset that would not do what was typed.
     *
     * @param offsets where the position is in each partition
     * @return warnings
     * @throws IOException if the offset is beyond the end of every partition, so that the group would skip all records
     */
    static List<String> check(Position position, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends, Instant now) throws IOException {
        if (position instanceof Position.Offset number && number.isTimestamp(ends.values())) {
            return check(new Position.Time(Instant.ofEpochMilli(number.offset())), offsets, ends, now);
        }
        if (position instanceof Position.Time(Instant time) && time.isAfter(now)) {
            return List.of(time + " is in the future; partitions without a record that late are moved to their end");
        }
        if (!(position instanceof Position.Offset(long wanted)) || ends.isEmpty()) {
            return List.of();
        }
        long highest = Collections.max(ends.values());
        if (wanted > highest) {
            throw new IOException("offset " + wanted + " is beyond the end of every partition (the highest is " + highest
                    + "), so nothing was changed; to skip all records use --to end, and write a time as 2026-01-31T14:00 or in milliseconds");
        }
        return offsets.entrySet().stream().filter(each -> each.getValue() != wanted)
                .map(each -> each.getKey() + " has no offset " + wanted + "; its " + (each.getValue() < wanted ? "end" : "beginning") + ", " + each.getValue() + ", is used")
                .sorted().toList();
    }
}
