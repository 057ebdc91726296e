package io.millrace.broker.share;

import io.millrace.api.broker.SharePartitions;
import io.millrace.api.health.HealthCheck;
import io.millrace.broker.share.queue.SharePartition;
import java.util.ArrayList;
import java.util.List;

/** Describes the loaded share partitions. One whose dead letters are stuck, or that is at its waiting bound, is a finding. */
record ShareHealth(ShareSessions sessions) implements HealthCheck, SharePartitions {

    @Override
    public List<Finding> findings() {
        return list().stream()
                .filter(partition -> !partition.problems().isEmpty())
                .map(partition -> new Finding(
                        "share group",
                        partition.group() + "/" + partition.topic() + "-" + partition.partition(),
                        State.DEGRADED,
                        String.join("; ", partition.problems())))
                .toList();
    }

    @Override
    public List<Partition> list() {
        return sessions.groups().stream()
                .flatMap(group -> group.partitions().stream()
                        .filter(partition -> !partition.isClosed())
                        .map(partition -> describe(group, partition)))
                .toList();
    }

    private static Partition describe(ActiveGroup group, ActivePartition partition) {
        GroupSettings settings = group.settings();
        List<String> problems = new ArrayList<>();
        long letters = partition.query(SharePartition::archivingRecords);
        String failure = partition.deadLetterFailure;
        if (letters > 0 && failure != null) {
            problems.add(letters + (letters == 1 ? " dead letter" : " dead letters") + " cannot be written to "
                    + settings.deadLetterTopic() + ": " + failure);
        }
        long limit = settings.limit(partition.led.log());
        boolean heldUp = partition.query(state -> state.isHeldUp(settings.queue(), limit));
        if (heldUp) {
            problems.add("new records are not delivered, because the waiting ones have reached"
                    + " share.partition.max.waiting.records=" + settings.queue().maxWaiting()
                    + "; raise it with 'millrace group config'");
        }
        return new Partition(
                group.id,
                partition.led.log().topicPartition().topic(),
                partition.id.index(),
                partition.query(SharePartition::acquiredRecords),
                partition.query(SharePartition::waitingRecords),
                letters,
                problems,
                heldUp);
    }
}
