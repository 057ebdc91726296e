package io.millrace.broker.share;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.ResourceConfigs;
import io.millrace.broker.share.queue.SharePartition;
import io.millrace.broker.share.queue.StateUpdate;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareStateShard;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One share group's loaded partitions on this node. A background thread expires locks, stores changes that no request
 * waits for, and unloads what is no longer led or used. Thread-safe.
 */
final class ActiveGroup {

    private static final Logger LOG = LoggerFactory.getLogger(ActiveGroup.class);
    private static final long CHECK_MS = 500;
    /** Spares a consumer that reconnects the search for all waiting records. */
    private static final long UNLOAD_MS = 60_000;

    private record CachedSettings(ResourceConfigs source, GroupSettings settings) {}

    final String id;
    final StateWriter writer;

    private final ShareContext context;
    private final DeadLetterWriter deadLetters;
    private final Map<PartitionId, ActivePartition> partitions = new ConcurrentHashMap<>();
    /** Held to load, attach to and unload partitions. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile CachedSettings cached;
    private volatile boolean closed;

    ActiveGroup(String id, ShareContext context) {
        this.id = id;
        this.context = context;
        this.writer = new StateWriter(id, context.states());
        this.deadLetters = new DeadLetterWriter(this, context);
    }

    /** @param retire closes the group if it has no sessions and no partitions */
    void start(Consumer<ActiveGroup> retire) {
        Thread.ofVirtual().name("share group " + id).start(() -> {
            while (!closed) {
                try {
                    Thread.sleep(CHECK_MS);
                    maintain();
                    retire.accept(this);
                } catch (InterruptedException _) {
                    return;
                } catch (RuntimeException e) {
                    LOG.error("share group {}: a background task failed, will retry", id, e);
                }
            }
        });
    }

    GroupSettings settings() {
        ResourceConfigs source = context.metadata().image().resources();
        CachedSettings known = cached;
        if (known == null || !known.source.equals(source)) {
            known = new CachedSettings(source, context.settings(id));
            cached = known;
        }
        return known.settings;
    }

    Collection<ActivePartition> partitions() {
        return partitions.values();
    }

    /** Returns the partition if it is loaded under that leadership, or null. */
    ActivePartition loaded(PartitionId partition, LedPartition led) {
        ActivePartition active = partitions.get(partition);
        return active != null && !active.isClosed() && active.led.equals(led) ? active : null;
    }

    /**
     * Attaches a session to partitions, and loads those that are not loaded. It leaves out partitions whose state the
     * group has not initialized yet, or that cannot be read now.
     */
    void attach(ShareSession session, Map<PartitionId, LedPartition> wanted) {
        lock.lock();
        try {
            Map<PartitionId, Integer> missing = new HashMap<>();
            wanted.forEach((partition, led) -> {
                if (loaded(partition, led) == null) {
                    missing.put(partition, led.leaderEpoch());
                }
            });
            if (!missing.isEmpty() && !closed) {
                context.states()
                        .read(id, missing)
                        .forEach((partition, stored) -> load(partition, wanted.get(partition), stored));
            }
        } catch (ApiException e) {
            LOG.debug("share group {}: cannot load its state, will retry: {}", id, e.toString());
        } finally {
            wanted.forEach((partition, led) ->
                    Optional.ofNullable(loaded(partition, led)).ifPresent(session::attach));
            lock.unlock();
        }
    }

    private void load(PartitionId partition, LedPartition led, ShareStateShard.Loaded stored) {
        PartitionLog log = led.log();
        StateUpdate state = stored.state();
        if (state.start() == StateUpdate.NO_START) {
            if (!log.knowsEnd()) {
                return;
            }
            try {
                state = new StateUpdate(
                        settings().initialOffset(log, context.clock().millis()), List.of());
            } catch (RemoteReadException _) {
                // The fetch tries again, and the other partitions need not wait.
                return;
            }
        }
        SharePartition restored = new SharePartition(state, settings().queue());
        if (restored.end() > log.endOffset()
                && led.equals(context.metadata().leader(log.topicPartition()).orElse(null))) {
            // The log lost its end, as after an unclean election. New records must not count as acknowledged.
            long start = Math.min(restored.start(), log.highWatermark());
            LOG.warn(
                    "share group {} has read {} up to offset {}, but the log ends at {}; the group continues at {}",
                    id,
                    log.topicPartition(),
                    restored.end(),
                    log.endOffset(),
                    start);
            context.states().reset(id, partition, start);
            return;
        }
        ActivePartition previous = partitions.put(
                partition, new ActivePartition(this, context, partition, led, stored.stateEpoch(), restored));
        if (previous != null) {
            previous.close();
        }
    }

    void onChanged(ActivePartition partition) {
        writer.onChanged(partition);
    }

    void onDeadLetters() {
        deadLetters.start();
    }

    private void maintain() throws InterruptedException {
        for (ActivePartition partition : partitions.values()) {
            if (partition.isClosed() || !partition.isLed()) {
                partition.close();
                partitions.remove(partition.id, partition);
            } else {
                partition.advance();
                unloadIfUnused(partition);
            }
        }
        writer.flush();
    }

    private void unloadIfUnused(ActivePartition partition) {
        lock.lock();
        try {
            long now = context.now().ticks();
            if (partition.unusedSince == 0 || !partition.sessions.isEmpty()) {
                partition.unusedSince = now;
            } else if (now - partition.unusedSince >= UNLOAD_MS && partition.isSettled()) {
                partition.close();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        partitions.values().forEach(ActivePartition::close);
    }
}
