package io.millrace.broker.mirror.control;

import io.millrace.api.http.HttpError;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one mirror in step with its source, in rounds, on the node with the role. Thread-safe. */
final class MirrorSync implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorSync.class);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
    /** A large source is read at most a quarter of the time. */
    private static final int PAUSE_FACTOR = 3;

    private static final int STATUS_TIMEOUT_MS = 3000;

    private final Target target;
    private final Site local;
    private final GroupSync groups;
    private final LagMonitor lags;
    private final Semaphore signal = new Semaphore(0);
    private final CountDownLatch firstRound = new CountDownLatch(1);
    /** Held while the source is read and followed, so that no older reading is applied after a newer one. */
    private final ReentrantLock following = new ReentrantLock();

    // Guarded by this object's lock.
    private SourceConnection source;
    private Operation operation;

    /** Null while the source is unavailable. */
    private volatile SourceState state;

    private volatile Findings findings = new Findings();
    private volatile boolean closed;

    MirrorSync(Target target, Site local) {
        this.target = target;
        this.local = local;
        groups = new GroupSync(target, local);
        lags = new LagMonitor(target, local);
    }

    Target target() {
        return target;
    }

    Site local() {
        return local;
    }

    GroupSync groups() {
        return groups;
    }

    LagMonitor lags() {
        return lags;
    }

    synchronized SourceConnection source() {
        Mirror mirror = target.mirror();
        if (source == null || !source.uses(mirror.bootstrap(), mirror.settings())) {
            Optional.ofNullable(source).ifPresent(SourceConnection::close);
            source = new SourceConnection(mirror.bootstrap(), mirror.settings());
        }
        if (closed) {
            source.close();
        }
        return source;
    }

    void run() {
        try {
            while (!closed) {
                long start = System.nanoTime();
                round();
                firstRound.countDown();
                long pause = Math.clamp(
                        (System.nanoTime() - start) * PAUSE_FACTOR, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos());
                if (signal.tryAcquire(state == null ? 2 * MIN_PAUSE.toNanos() : pause, TimeUnit.NANOSECONDS)) {
                    signal.drainPermits();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void round() {
        Findings found = new Findings();
        try {
            finishAbandoned();
            if (hasEnded() && target.topics(Target.FOLLOWING).isEmpty()) {
                state = null;
                synchronized (this) {
                    if (source != null && !isBusy()) {
                        source.close();
                        source = null;
                    }
                }
            } else {
                followAndMeasure(found);
            }
        } catch (RuntimeException e) {
            LOG.debug("a round of mirror {} failed", target.name(), e);
            found.problems().add("cannot follow the source: " + SourceReader.reason(e));
        }
        findings = found;
        publish();
    }

    private void publish() {
        if (!closed) {
            PublishedFindings.publish(target, findings().unhealthy());
        }
    }

    private void followAndMeasure(Findings found) {
        try {
            lags.measure(source().site(), follow(Scope.WHOLE, found), Site.TIMEOUT_MS);
        } catch (SourceConnection.Unavailable e) {
            state = null;
            lags.clear();
            found.problems().add(e.getMessage());
        }
        groups.sync(target.topics(Target.READ_ONLY), found)
                .forEach(group -> found.notes().add(GroupSync.describeActive(group)));
    }

    /** A cutover without its operation is undone, since nobody checks the source any more. A failover goes on. */
    private void finishAbandoned() {
        if (!isBusy()) {
            Set<String> cuttingOver = target.topics(Phase.CUTTING_OVER);
            if (!cuttingOver.isEmpty()) {
                target.enter(cuttingOver, Phase.MIRRORING, Phase.CUTTING_OVER);
            }
            synchronized (this) {
                Set<String> failingOver = target.topics(Phase.FAILING_OVER);
                if (!failingOver.isEmpty() && !isBusy()) {
                    Scope scope = new Scope(String.join(",", failingOver));
                    start("failover", running -> new Failover(this, running, scope).run());
                }
            }
        }
    }

    /**
     * Reads the source, and follows its ACLs and those topics. Blocks.
     *
     * @throws SourceConnection.Unavailable if it cannot be read
     */
    SourceState follow(Scope scope, Findings found) {
        following.lock();
        try {
            MirrorConfig config = target.config();
            SourceState read = source().read(
                            target.mirror().sourceClusterId(),
                            config,
                            target.topics(Target.READ_ONLY),
                            scope.matcher().negate().or(target.topics(Phase.PROMOTED)::contains));
            found.addAll(read.findings());
            found.warnings().addAll(new StaleReaders(target, local).warnings());
            if (!closed) {
                target.plan(config, read.topics().values(), found).forEach(step -> target.apply(step, found));
                read.acls()
                        .filter(_ -> !config.hasEnded())
                        .ifPresent(acls -> new AclSync(target, local).sync(acls, found));
                groups.update(read);
            }
            state = scope.isWhole() ? read : state;
            return read;
        } finally {
            following.unlock();
        }
    }

    /** Returns the end offsets that the source tells within a moment. Blocks. */
    Map<TopicPartition, Long> sourceEnds(Set<String> topics) {
        try {
            return source().site().ends(target.partitions(topics), STATUS_TIMEOUT_MS);
        } catch (SourceConnection.Unavailable | KafkaException _) {
            return Map.of();
        }
    }

    /** Also true for a mirror that was just deleted. */
    boolean hasEnded() {
        return Mirror.of(target.metadata().image(), target.name())
                .map(mirror -> mirror.options().containsKey(MirrorConfig.ENDED))
                .orElse(true);
    }

    boolean isStarting() {
        return firstRound.getCount() > 0;
    }

    /** Measures the lag now, so that a script cannot take an old lag of 0 for the current one. Blocks briefly. */
    void refresh() throws InterruptedException {
        SourceState known = firstRound.await(STATUS_TIMEOUT_MS, TimeUnit.MILLISECONDS) ? state : null;
        if (known != null) {
            source().current().ifPresent(site -> lags.measure(site, known, STATUS_TIMEOUT_MS));
        }
    }

    /** Returns the findings of the last round, with those of the partitions and the lag as they are now. */
    Findings findings() {
        Set<String> topics = target.topics(Target.FOLLOWING);
        if (topics.isEmpty() && hasEnded()) {
            // The last round may be older than the promotion.
            return new Findings();
        }
        Findings all = new Findings().addAll(findings);
        all.problems().addAll(target.stops(topics));
        boolean isExplained = !all.problems().isEmpty() || isStarting();
        for (String topic : topics) {
            if (lags.of(topic).filter(LagHistory.Lag::isStuck).isPresent()) {
                all.warnings()
                        .add("the lag of topic " + topic + " does not shrink; check the bandwidth limit, the link, and"
                                + " 'millrace status' on the leaders of its partitions");
            } else if (!isExplained && lags.isUnavailable(topic)) {
                all.warnings().add("the lag of topic " + topic + " is unknown, because one side does not respond");
            }
        }
        return all;
    }

    void wake() {
        signal.release();
    }

    synchronized Optional<Operation> operation() {
        return Optional.ofNullable(operation);
    }

    private boolean isBusy() {
        return operation().filter(Operation::isRunning).isPresent();
    }

    /** A failover cancels the running operation; any other has to wait for it. */
    synchronized Operation start(String type, Function<Operation, Map<String, Object>> work) {
        if (isBusy() && !type.equals("failover")) {
            throw new HttpError(
                    409, "a " + operation.type() + " of mirror " + target.name() + " is running; wait, or cancel it");
        }
        operation().ifPresent(Operation::cancel);
        operation = new Operation(type);
        operation.start(target.name(), work, () -> {
            wake();
            publish();
        });
        return operation;
    }

    @Override
    public synchronized void close() {
        closed = true;
        operation().ifPresent(Operation::cancel);
        Optional.ofNullable(source).ifPresent(SourceConnection::close);
        wake();
    }
}
