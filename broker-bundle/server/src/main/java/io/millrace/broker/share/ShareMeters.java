package io.millrace.broker.share;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metrics.KafkaName;
import io.millrace.broker.share.queue.Acknowledgement;
import io.millrace.broker.share.queue.SharePartition;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The metrics of share groups. A partition has its gauges on its leader, while the group uses it. */
final class ShareMeters {

    private static final Meter SESSIONS =
            KafkaName.gauge("server", "ShareSessionCache", "ShareSessionsCount", "Share sessions.");
    private static final Meter ACKNOWLEDGED = Meter.counter(
            "millrace_share_acknowledged_records_total", "Records that share consumers acknowledged, by type.");
    private static final Meter EXPIRED =
            Meter.counter("millrace_share_expired_locks_total", "Records whose acquisition lock expired.");
    private static final Meter DEAD_LETTERS =
            Meter.counter("millrace_share_dead_letters_total", "Records written to dead-letter topics.");
    private static final Meter DEAD_LETTER_FAILURES =
            Meter.counter("millrace_share_dead_letter_failures_total", "Failed writes to dead-letter topics.");
    private static final Meter MALFORMED = Meter.counter(
            "millrace_share_malformed_delivery_times_total", "Records with a malformed millrace.deliver.at header.");
    private static final Meter DROPPED = Meter.counter(
            "millrace_share_deleted_waiting_records_total",
            "Records that were deleted from the log while they were waiting.");
    private static final Meter LAG =
            Meter.gauge("millrace_share_lag", "Records that a share group has not finished, including waiting ones.");
    private static final Meter ACQUIRED = Meter.gauge("millrace_share_acquired_records", "Records that members hold.");
    private static final Meter WAITING =
            Meter.gauge("millrace_share_waiting_records", "Records that wait for their delivery time or a back-off.");
    private static final Meter ARCHIVING =
            Meter.gauge("millrace_share_pending_dead_letters", "Records that are not in the dead-letter topic yet.");

    final LongAdder expired = new LongAdder();
    final LongAdder deadLetters = new LongAdder();
    final LongAdder deadLetterFailures = new LongAdder();
    final LongAdder malformed = new LongAdder();
    final LongAdder dropped = new LongAdder();
    private final List<LongAdder> acknowledged = Stream.generate(LongAdder::new)
            .limit(Acknowledgement.Type.values().length)
            .toList();

    void acknowledged(Acknowledgement acknowledgement) {
        acknowledged.get(acknowledgement.type().ordinal()).add(acknowledgement.last() - acknowledgement.first() + 1);
    }

    void register(Meters meters, ShareSessions sessions) {
        meters.gauge(SESSIONS, Tags.NONE, sessions::count);
        for (Acknowledgement.Type type : Acknowledgement.Type.values()) {
            meters.counter(
                    ACKNOWLEDGED,
                    Tags.of("type", type.name().toLowerCase(Locale.ROOT)),
                    acknowledged.get(type.ordinal())::sum);
        }
        meters.counter(EXPIRED, Tags.NONE, expired::sum);
        meters.counter(DEAD_LETTERS, Tags.NONE, deadLetters::sum);
        meters.counter(DEAD_LETTER_FAILURES, Tags.NONE, deadLetterFailures::sum);
        meters.counter(MALFORMED, Tags.NONE, malformed::sum);
        meters.counter(DROPPED, Tags.NONE, dropped::sum);
        for (ActiveGroup group : sessions.groups()) {
            for (ActivePartition partition : group.partitions()) {
                PartitionLog log = partition.led.log();
                Tags tags = Tags.of("group", group.id)
                        .and("topic", log.topicPartition().topic())
                        .and("partition", Integer.toString(partition.id.index()));
                meters.gauge(LAG, tags, () -> partition.query(state -> state.lag(log.highWatermark())));
                meters.gauge(ACQUIRED, tags, () -> partition.query(SharePartition::acquiredRecords));
                meters.gauge(WAITING, tags, () -> partition.query(SharePartition::waitingRecords));
                meters.gauge(ARCHIVING, tags, () -> partition.query(SharePartition::archivingRecords));
            }
        }
    }
}
