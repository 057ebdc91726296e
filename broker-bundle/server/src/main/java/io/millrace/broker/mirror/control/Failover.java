package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/** Promotes topics with the records that have arrived. It cannot be undone, and continues on another node. */
record Failover(MirrorSync sync, Operation operation, Scope scope) {

    /** How long a source that may still be alive gets to tell its last offsets. */
    private static final long SOURCE_TIMEOUT_SECONDS = 3;

    private static final int SILENT_POLLS = 15;

    Map<String, Object> run() {
        Target target = sync.target();
        boolean isRepeated = target.topics(Target.READ_ONLY).stream().noneMatch(scope.matcher())
                && (!scope.isWhole() || target.config().hasEnded());
        if (scope.isWhole()) {
            // First, so that no new topic is left out.
            target.end();
        }
        Set<String> topics = scope.select(target.topics(Phase.values()));
        target.enter(topics, Phase.FAILING_OVER, Target.FOLLOWING);
        Map<TopicPartition, Long> sourceEnds = sync.lags().lastSourceEnds();
        Map<TopicPartition, Long> current = isRepeated ? Map.of() : askSource(topics);
        sourceEnds.putAll(current);
        Findings findings = new Findings();
        Set<String> waiting = promoteSealed(topics, findings);
        for (int polls = 0; !waiting.isEmpty(); polls++) {
            operation.pause(
                    polls < SILENT_POLLS ? null : "a partition of " + String.join(", ", waiting) + " is not ready");
            waiting = promoteSealed(topics, findings);
        }
        for (TopicPartition partition : target.partitions(topics)) {
            target.partition(partition)
                    .stop()
                    .ifPresent(stop -> findings.warnings()
                            .add("partition " + partition + " had stopped at offset " + stop.offset() + ": "
                                    + stop.detail()));
        }
        long missing = Promotion.missing(target, topics, sourceEnds).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        if (missing > 0) {
            findings.notes().add("at least " + missing + " offsets of the source have not arrived");
        }
        if (!isRepeated) {
            findings.notes()
                    .add(
                            current.isEmpty()
                                    ? "the source's end offsets are those of the last contact; it may have more records"
                                    : "the source still responds; stop its producers, whose records are no longer copied");
        }
        return Promotion.report(target, topics, sourceEnds, isRepeated, findings);
    }

    /** Takes the source's last group offsets, and returns its end offsets; none if it does not respond in time. */
    private Map<TopicPartition, Long> askSource(Set<String> topics) {
        CompletableFuture<Map<TopicPartition, Long>> ends = new CompletableFuture<>();
        MirrorControl.startThread("mirror " + sync.target().name() + " last contact", () -> {
            try {
                sync.follow(scope, new Findings());
                ends.complete(sync.sourceEnds(topics));
            } catch (RuntimeException _) {
                ends.complete(Map.of());
            }
        });
        return ends.completeOnTimeout(Map.of(), SOURCE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** One unavailable partition delays only its own topic. Returns the topics that still wait. */
    private Set<String> promoteSealed(Set<String> topics, Findings findings) {
        Target target = sync.target();
        Set<String> waiting = target.topics(Phase.FAILING_OVER);
        waiting.retainAll(topics);
        Set<String> sealed = new TreeSet<>(waiting);
        sealed.removeIf(topic -> !MirrorChanges.isSealed(target.metadata().image(), topic));
        if (!sealed.isEmpty()) {
            // The offsets of earlier rounds are safe too, so a failure costs repeated records and must not block.
            Findings offsets = new Findings();
            sync.groups()
                    .sync(sealed, offsets)
                    .forEach(group -> findings.warnings().add(GroupSync.describeActive(group)));
            findings.warnings().addAll(offsets.unhealthy());
            target.promote(sealed, false);
            waiting.removeAll(sealed);
        }
        return waiting;
    }
}
