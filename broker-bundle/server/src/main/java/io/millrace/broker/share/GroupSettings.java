package io.millrace.broker.share;

import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.share.queue.QueueSettings;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/**
 * The settings in force for one share group.
 *
 * @param offsetReset {@code latest}, {@code earliest} or {@code by_duration:} with an ISO 8601 duration
 * @param deadLetterTopic empty if there is none
 * @param copyPrincipal the value of {@link GroupKeys#COPY_PRINCIPAL}; null if there is none
 */
record GroupSettings(
        QueueSettings queue,
        boolean readsCommitted,
        String offsetReset,
        String deadLetterTopic,
        boolean copiesRecords,
        String copyPrincipal) {

    private static final String BY_DURATION = "by_duration:";

    static GroupSettings of(Map<String, String> set, NodeSettings node) {
        Function<String, String> value = name -> GroupKeys.value(name, set, node);
        String deadLetterTopic = value.apply("errors.deadletterqueue.topic.name");
        QueueSettings queue = new QueueSettings(
                Integer.parseInt(value.apply("share.record.lock.duration.ms")),
                Integer.parseInt(value.apply("share.delivery.count.limit")),
                Integer.parseInt(value.apply("share.partition.max.record.locks")),
                Integer.parseInt(value.apply("share.partition.max.waiting.records")),
                Long.parseLong(value.apply("share.retry.backoff.ms")),
                Long.parseLong(value.apply("share.retry.backoff.max.ms")),
                Boolean.parseBoolean(value.apply("share.renew.acknowledge.enable")),
                !deadLetterTopic.isEmpty());
        return new GroupSettings(
                queue,
                value.apply("share.isolation.level").equalsIgnoreCase("read_committed"),
                value.apply("share.auto.offset.reset"),
                deadLetterTopic,
                Boolean.parseBoolean(value.apply("errors.deadletterqueue.copy.record.enable")),
                set.get(GroupKeys.COPY_PRINCIPAL));
    }

    /** Returns the offset up to which the group may read, exclusive. */
    long limit(PartitionLog log) {
        return readsCommitted ? log.lastStableOffset() : log.highWatermark();
    }

    /** Returns where the group starts in a partition for which it has no offset. */
    long initialOffset(PartitionLog log, long now) {
        long limit = limit(log);
        if (offsetReset.startsWith(BY_DURATION)) {
            Duration age = Duration.parse(offsetReset.substring(BY_DURATION.length()));
            long time = age.compareTo(Duration.ofMillis(now)) >= 0 ? 0 : now - age.toMillis();
            return log.offsetForTimestamp(time, limit)
                    .map(found -> found.offset)
                    .orElse(limit);
        }
        return offsetReset.equalsIgnoreCase("earliest") ? log.startOffset() : limit;
    }
}
