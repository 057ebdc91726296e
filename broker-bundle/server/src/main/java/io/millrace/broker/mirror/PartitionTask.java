package io.millrace.broker.mirror;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.mirror.LogComparison.Verdict;
import io.millrace.broker.mirror.MirrorPartition.Aborted;
import io.millrace.broker.mirror.MirrorPartition.Point;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.SetAside;
import io.millrace.broker.mirror.MirrorPartition.State;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.PartitionCopy.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/**
 * Takes one led partition through its states. It holds nothing that a restart would miss: each step follows from the
 * metadata and the log. Confined to the thread of {@link NodeMirrors}, and does not wait for the source.
 */
final class PartitionTask {

    /** A new state to record, possibly together with a truncation of all replicas. */
    record Change(MirrorPartition next, OptionalLong truncateTo) {}

    record Problem(String text, long since) {}

    private static final long MAX_BACKOFF_MS = 2_000;
    private static final long START_OFFSET_INTERVAL_MS = 1_000;

    private final LedPartition led;
    private final TargetLog target;
    private final Source source;
    private final Runnable wake;
    private MirrorTopic topic;
    private MirrorPartition stored;
    private LogConfig config;

    private CopySession session;
    private CompletableFuture<Verdict> check;
    private int skipsAtCheck;
    private CompletableFuture<SetAside> alignment;
    private CompletableFuture<Long> deletion = CompletableFuture.completedFuture(0L);
    private long deletedAt = PartitionCopy.NEVER;
    /** The source's metadata must be newer than this, which is in the future during a backoff. */
    private long retryAt = Worker.now();
    /** A comparison has confirmed the log up to here, and nothing has failed since. */
    private long confirmedEnd = -1;
    /** Another comparison would be provisional too, until the transactions that began before this have ended. */
    private long provisionalEnd = -1;

    private long safeSince = PartitionCopy.NEVER;
    private long sourceEnd = -1;
    private Problem problem;

    PartitionTask(LedPartition led, Source source, Runnable wake) {
        this.led = led;
        this.target = new TargetLog(led.log());
        this.source = source;
        this.wake = wake;
    }

    /** Any change ends the work in progress. */
    void update(MirrorTopic nextTopic, MirrorPartition nextStored) {
        if (!nextTopic.equals(topic) || !nextStored.equals(stored)) {
            cancel();
            confirmedEnd = nextStored.state() == State.COPYING ? confirmedEnd : -1;
            provisionalEnd = nextStored.state() == State.COPYING ? provisionalEnd : -1;
            if (nextStored.state() == State.ALIGNING || (stored != null && stored.state() == State.STOPPED)) {
                // An operator may have changed the source just now.
                retryAt = Worker.now();
            }
        }
        topic = nextTopic;
        stored = nextStored;
    }

    /** Nothing is appended once this returns. */
    void cancel() {
        if (session != null) {
            session.fail("cancelled");
            safeSince = session.query(PartitionCopy::safeSince);
            sourceEnd = session.query(copy -> copy.sourceEnd() < 0 ? sourceEnd : copy.sourceEnd());
            session = null;
        }
        if (check != null) {
            check.cancel(false);
            check = null;
        }
        if (alignment != null) {
            alignment.cancel(false);
            alignment = null;
        }
    }

    /** @param allFenced whether no partition of the topic is being copied any more */
    Optional<Change> step(BooleanSupplier allFenced) {
        try {
            if (topic.phase() == Phase.FAILING_OVER) {
                return failOver(allFenced);
            }
            return switch (stored.state()) {
                case STOPPED, FENCED, SEALED -> {
                    problem = null;
                    yield Optional.empty();
                }
                case NEW, COPYING, ALIGNING, DISCARDING -> mirror();
            };
        } catch (RuntimeException e) {
            fail(Worker.describe(e));
            return Optional.empty();
        }
    }

    void fail(String text) {
        cancel();
        confirmedEnd = -1;
        report(text);
        long now = Worker.now();
        retryAt = now + Math.min(MAX_BACKOFF_MS, (now - problem.since) / 2);
    }

    private void report(String text) {
        problem = new Problem(text, problem == null ? Worker.now() : problem.since);
    }

    private Optional<Change> mirror() {
        if (Worker.now() < retryAt) {
            return Optional.empty();
        }
        SourceMetadata.View view = source.metadata().after(retryAt);
        if (view == null) {
            Optional.ofNullable(source.metadata().problem()).ifPresent(this::report);
            return Optional.empty();
        }
        Optional<Stop> replaced = checkIdentity(view);
        if (replaced.isPresent()) {
            return change(stored.stopped(replaced.get()));
        }
        if (session != null || check != null) {
            return copying();
        }
        SourceConnection.Leader leader = view.leaders().get(led.log().topicPartition());
        if (leader == null) {
            throw new KafkaException(view.problems().getOrDefault(topic.name(), "the source's leader is unknown"));
        }
        if (stored.state() == State.DISCARDING) {
            return Optional.of(new Change(stored.truncatedTo(0, stored.setAside()), OptionalLong.of(0)));
        }
        if (stored.state() == State.ALIGNING) {
            return align(leader);
        }
        startSession(leader);
        return Optional.empty();
    }

    private Optional<Stop> checkIdentity(SourceMetadata.View view) {
        long end = target.endOffset();
        if (!source.clusterId().equals(view.clusterId())) {
            return Optional.of(new Stop(
                    Reason.OTHER_CLUSTER,
                    end,
                    "the source's address leads to cluster " + view.clusterId() + ", not " + source.clusterId()));
        }
        Uuid id = view.topicIds().getOrDefault(topic.name(), Uuid.ZERO_UUID);
        return id.equals(topic.sourceTopicId())
                        || id.equals(Uuid.ZERO_UUID)
                        || topic.sourceTopicId().equals(Uuid.ZERO_UUID)
                ? Optional.empty()
                : Optional.of(new Stop(
                        Reason.TOPIC_RECREATED,
                        end,
                        "the source's topic was recreated: its id is " + id + ", not " + topic.sourceTopicId()));
    }

    private void startSession(SourceConnection.Leader leader) {
        config = led.log().config();
        long end = target.endOffset();
        PartitionCopy.Target log = new PartitionCopy.Target(
                end,
                end == confirmedEnd ? Optional.empty() : target.lastBatch(),
                deleteRetentionMs(config),
                safeSince,
                target::openTransactions);
        PartitionCopy copy = new PartitionCopy(stored, topic.phase() == Phase.CUTTING_OVER, log);
        session = new CopySession(led, leader, topic.producerIdMask(), copy, wake);
        source.fetch(session);
    }

    private static long deleteRetentionMs(LogConfig config) {
        return config.compacted() ? Long.parseLong(config.get("delete.retention.ms")) : -1;
    }

    private Optional<Change> copying() {
        if (check != null && check.isDone()) {
            return checked(result(check));
        }
        if (session == null) {
            return Optional.empty();
        }
        boolean hasStartOffset = followStartOffset();
        Outcome outcome = session.query(PartitionCopy::outcome).orElse(null);
        return switch (outcome) {
            case null -> {
                whileFetching();
                yield Optional.empty();
            }
            case Outcome.Begins(long offset) -> change(stored.beginningAt(offset));
            case Outcome.Unchecked() -> change(stored.withUnchecked(true));
            case Outcome.Stopped(Stop stop) -> change(stored.stopped(stop));
            case Outcome.Failed(String text) -> throw new KafkaException(text);
            case Outcome.Unconfirmed() -> {
                Comparisons.Pair pair = pair(session.source());
                cancel();
                check = source.comparisons().check(pair);
                yield Optional.empty();
            }
            case Outcome.Equal() -> {
                long end = target.endOffset();
                yield hasStartOffset && isCommitted()
                        ? change(stored.at(State.SEALED, new Point(end, end, List.of())))
                        : Optional.empty();
            }
        };
    }

    private void whileFetching() {
        if (session.isAhead()) {
            report("the copy waits for the partition's replicas");
        } else if (session.query(PartitionCopy::sourceStart) >= 0 && !deletion.isCompletedExceptionally()) {
            problem = null;
        }
        LogConfig current = led.log().config();
        if (config != current && deleteRetentionMs(config) != deleteRetentionMs(current)) {
            cancel();
        } else if (stored.unchecked()
                && check == null
                && session.query(PartitionCopy::isCaughtUp)
                && target.openTransactions().stream()
                        .noneMatch(open -> open.currentTransactionStart() < provisionalEnd)) {
            skipsAtCheck = session.query(PartitionCopy::unsafeSkips);
            check = source.comparisons().check(pair(session.source()));
        }
    }

    private Optional<Change> checked(Verdict verdict) {
        CopySession running = session;
        cancel();
        if (verdict.stop().isPresent()) {
            return change(stored.stopped(verdict.stop().get()));
        }
        if (running == null) {
            confirmedEnd = target.endOffset();
        }
        if (verdict.provisional()) {
            provisionalEnd = target.endOffset();
            return stored.unchecked() ? Optional.empty() : change(stored.withUnchecked(true));
        }
        return running != null && running.query(PartitionCopy::unsafeSkips) == skipsAtCheck
                ? change(stored.withUnchecked(false))
                : Optional.empty();
    }

    /** Returns whether the log has no records that the source has deleted. */
    private boolean followStartOffset() {
        long start = session.query(PartitionCopy::sourceStart);
        PartitionLog log = led.log();
        if (start <= Math.max(0, log.knownStartOffset())) {
            return true;
        }
        if (deletion.isDone() && start <= log.highWatermark() && Worker.now() - deletedAt >= START_OFFSET_INTERVAL_MS) {
            if (deletion.isCompletedExceptionally()) {
                report("cannot follow the source's start offset: " + Worker.describe(deletion.exceptionNow()));
            }
            deletedAt = Worker.now();
            deletion = log.deleteBeforeAsync(start);
        }
        return false;
    }

    private Optional<Change> align(SourceConnection.Leader leader) {
        if (alignment == null) {
            alignment = source.comparisons().setAside(pair(leader));
        }
        if (!alignment.isDone()) {
            return Optional.empty();
        }
        SetAside done = result(alignment);
        if (done.formerEnd() != target.endOffset()) {
            throw new KafkaException("the log has grown during the comparison");
        }
        boolean truncates = done.offset() < done.formerEnd();
        long offset = truncates ? led.log().truncationPoint(done.offset()) : done.offset();
        safeSince = PartitionCopy.NEVER;
        sourceEnd = -1;
        return Optional.of(new Change(
                stored.truncatedTo(offset, Optional.of(new SetAside(offset, done.formerEnd(), done.records()))),
                truncates ? OptionalLong.of(offset) : OptionalLong.empty()));
    }

    /** The point is recorded before the first marker is written, so that the next leader reports the same. */
    private Optional<Change> failOver(BooleanSupplier allFenced) {
        long end = target.endOffset();
        Optional<Point> point = stored.point().filter(recorded -> recorded.offset() <= end);
        if (!isCommitted() || (point.isPresent() && stored.state() == State.SEALED)) {
            return Optional.empty();
        }
        List<ActiveProducer> open = target.openTransactions();
        if (point.isEmpty()) {
            List<Aborted> aborted = open.stream()
                    .map(it -> new Aborted(it.producerId() ^ topic.producerIdMask(), it.currentTransactionStart()))
                    .toList();
            return change(stored.at(open.isEmpty() ? State.SEALED : State.FENCED, new Point(end, sourceEnd, aborted)));
        }
        if (open.isEmpty()) {
            return change(stored.at(State.SEALED, point.get()));
        }
        if (allFenced.getAsBoolean()) {
            target.abortOpenTransactions(led.leaderEpoch());
        }
        return Optional.empty();
    }

    private boolean isCommitted() {
        if (led.log().knowsEnd() && led.log().highWatermark() == target.endOffset()) {
            problem = null;
            return true;
        }
        led.log().requestDurable();
        report("the promotion waits for the partition's replicas");
        return false;
    }

    private Comparisons.Pair pair(SourceConnection.Leader leader) {
        return new Comparisons.Pair(target, leader, topic.producerIdMask());
    }

    private static <T> T result(CompletableFuture<T> done) {
        if (done.isCompletedExceptionally()) {
            throw new KafkaException(
                    "cannot compare the log with the source's: " + Worker.describe(done.exceptionNow()));
        }
        return done.resultNow();
    }

    private Optional<Change> change(MirrorPartition next) {
        cancel();
        return Optional.of(new Change(next, OptionalLong.empty()));
    }

    LedPartition led() {
        return led;
    }

    Source source() {
        return source;
    }

    MirrorTopic topic() {
        return topic;
    }

    MirrorPartition stored() {
        return stored;
    }

    Optional<Node> sourceBroker() {
        return Optional.ofNullable(session).map(running -> running.source().node());
    }

    Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }
}
