package io.millrace.broker.share;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.share.queue.SharePartition;
import java.util.ArrayList;
import java.util.List;

/** Reports the loaded share partitions whose dead letters are stuck, or that have stopped at their waiting bound. */
record ShareHealth(ShareSessions sessions) implements HealthCheck {

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        for (ActiveGroup group : sessions.groups()) {
            GroupSettings settings = group.settings();
            for (ActivePartition partition : group.partitions()) {
                List<String> problems = partition.isClosed() ? List.of() : problems(partition, settings);
                if (!problems.isEmpty()) {
                    String name = group.id + "/" + partition.led.log().topicPartition();
                    findings.add(new Finding("share group", name, State.DEGRADED, String.join("; ", problems)));
                }
            }
        }
        return findings;
    }

    private static List<String> problems(ActivePartition partition, GroupSettings settings) {
        List<String> problems = new ArrayList<>();
        long letters = partition.query(SharePartition::archivingRecords);
        String failure = partition.deadLetterFailure;
        if (letters > 0 && failure != null) {
            problems.add(letters + (letters == 1 ? " dead letter" : " dead letters") + " cannot be written to "
                    + settings.deadLetterTopic() + ": " + failure);
        }
        long limit = settings.limit(partition.led.log());
        if (partition.query(state -> state.isHeldUp(settings.queue(), limit))) {
            problems.add("new records are not delivered, because the waiting ones have reached"
                    + " share.partition.max.waiting.records=" + settings.queue().maxWaiting()
                    + "; raise it with 'millrace group config'");
        }
        return problems;
    }
}
