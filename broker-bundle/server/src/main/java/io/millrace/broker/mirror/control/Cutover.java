package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Promotes topics once their source is idle and equal. Until the last step, which is one commit for all topics,
 * everything can be undone; {@link MirrorSync} does so if the operation ends before.
 */
final class Cutover {

    /** How long the source's clients must have been silent. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    private static final int MAX_FAILED_COMMITS = 3;

    /** @param waitSeconds how long the source's clients may stay active */
    record Options(Scope scope, boolean onlyChecks, boolean force, long waitSeconds) {}

    private final MirrorSync sync;
    private final Target target;
    private final Operation operation;
    private final Options options;
    private int failedCommits;

    Cutover(MirrorSync sync, Operation operation, Options options) {
        this.sync = sync;
        this.target = sync.target();
        this.operation = operation;
        this.options = options;
    }

    Map<String, Object> run() {
        Scope scope = options.scope;
        if ((!scope.isWhole() || target.config().hasEnded())
                && target.topics(Phase.PROMOTED).stream().anyMatch(scope.matcher())
                && target.topics(Target.READ_ONLY).stream().noneMatch(scope.matcher())) {
            return report(scope.select(target.topics(Phase.PROMOTED)), true, new Findings());
        }
        try {
            return awaitPromotion();
        } catch (SourceConnection.Unavailable e) {
            throw new IllegalStateException(
                    e.getMessage() + ". Nothing was changed; if the source is lost, use failover", e);
        }
    }

    private Map<String, Object> awaitPromotion() {
        long deadline =
                System.nanoTime() + Duration.ofSeconds(options.waitSeconds).toNanos();
        SourceActivity earlier = null;
        while (true) {
            Findings findings = new Findings();
            SourceState state = sync.follow(options.scope, findings);
            Set<String> topics = options.scope.select(target.topics(Phase.values()));
            topics.removeAll(target.topics(Phase.PROMOTED));
            findings.problems().addAll(target.stops(topics));
            if (!findings.problems().isEmpty()) {
                return refusal(findings);
            }
            SourceActivity now = SourceActivity.read(sync.source().site(), state, target.partitions(topics));
            Set<String> clients = now.clientsSince(earlier == null ? now : earlier);
            if (earlier != null && options.onlyChecks) {
                clients.forEach(client -> findings.notes().add("at the source, " + client));
                syncGroups(topics, findings);
                return refusal(findings);
            }
            boolean isBlocked = !clients.isEmpty() && !options.force;
            if (earlier != null && !isBlocked && isEqual(topics, now.ends())) {
                clients.forEach(client -> findings.warnings().add("at the source, " + client));
                Optional<Map<String, Object>> result = promote(topics, findings);
                if (result.isPresent()) {
                    return result.get();
                }
            }
            String inUse = "at the source, " + String.join(", ", clients);
            if ((isBlocked || !now.transactions().isEmpty()) && System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(inUse + "; stop these clients and run the cutover again");
            }
            if (!options.onlyChecks) {
                if (isBlocked || (isSealed(topics) && !isEqual(topics, now.ends()))) {
                    target.enter(topics, Phase.MIRRORING, Phase.CUTTING_OVER);
                }
                if (!isBlocked) {
                    target.enter(topics, Phase.CUTTING_OVER, Phase.MIRRORING);
                }
            }
            String reason = isBlocked ? inUse : earlier == null ? null : "the last records are being copied";
            for (long start = System.nanoTime(); System.nanoTime() - start < QUIET.toNanos(); ) {
                operation.pause(reason);
            }
            earlier = now;
        }
    }

    private boolean isSealed(Set<String> topics) {
        return topics.stream()
                .allMatch(topic -> MirrorChanges.isSealed(target.metadata().image(), topic));
    }

    /** With {@code force}, the source may have grown since a partition was equal. */
    private boolean isEqual(Set<String> topics, Map<TopicPartition, Long> ends) {
        return isSealed(topics)
                && target.partitions(topics).stream()
                        .allMatch(partition -> target.partition(partition)
                                .point()
                                .filter(point -> options.force || point.offset() == ends.getOrDefault(partition, -1L))
                                .isPresent());
    }

    /** Returns empty if the final offsets cannot be committed just now, as during an election. */
    private Optional<Map<String, Object>> promote(Set<String> topics, Findings findings) {
        syncGroups(topics, findings).forEach(group -> findings.warnings().add(GroupSync.describeActive(group)));
        if (!findings.problems().isEmpty()) {
            return ++failedCommits < MAX_FAILED_COMMITS ? Optional.empty() : Optional.of(refusal(findings));
        }
        operation.checkCanceled();
        target.promote(topics, options.scope.isWhole());
        return Optional.of(report(topics, false, findings));
    }

    /** A group that keeps other offsets than the source's could skip records, so it prevents the cutover. */
    private Set<String> syncGroups(Set<String> topics, Findings findings) {
        Findings offsets = new Findings();
        Set<String> active = sync.groups().sync(topics, offsets);
        findings.problems().addAll(offsets.unhealthy());
        return active;
    }

    private Map<String, Object> report(Set<String> topics, boolean isRepeated, Findings findings) {
        Map<TopicPartition, Long> ends = sync.sourceEnds(topics);
        Promotion.missing(target, topics, ends)
                .forEach((partition, count) -> findings.warnings()
                        .add("partition " + partition + " has " + count
                                + " more offsets at the source, which are not copied"));
        return Promotion.report(target, topics, ends, isRepeated, findings);
    }

    private static Map<String, Object> refusal(Findings findings) {
        return findings.addTo(new HashMap<>(Map.of("promoted", false, "topics", List.of())));
    }
}
