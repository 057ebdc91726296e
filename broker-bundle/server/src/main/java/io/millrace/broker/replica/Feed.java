package io.millrace.broker.replica;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of replication to one follower: pushes new records of all partitions that it follows on this node.
 * One thread reads acknowledgements and another sends. One request is in flight at a time, and new records accumulate
 * for the next one. Nothing is sent while nothing changes.
 */
final class Feed {

    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    private static final int MOST_BYTES = 8 * 1024 * 1024;
    private static final int MOST_BYTES_OF_ONE = 1024 * 1024;
    /**
     * The high watermark is sent with the next records. Without records it is sent at this interval; no producer waits
     * for it.
     */
    private static final long TELLING_MILLIS = 500;
    /** The throttle is checked again after this time, because it may have been raised or removed. */
    private static final long LONGEST_THROTTLE_MILLIS = 1_000;

    private record Prepared(Supply supply, List<Records> records, int bytes) {
    }

    private final Hello follower;
    private final PeerStream stream;
    private final Function<PartitionId, Leadership> leaderships;
    private final ReplicationThrottle throttle;
    private final Leadership.News news = this::isNew;
    /** Partitions with a scheduled throttle check. Without this set, each append would start another waiting thread. */
    private final Set<PartitionId> throttled = ConcurrentHashMap.newKeySet();
    /** Partitions with an update that is not urgent. Confined to the sender thread, as are the next three fields. */
    private final Set<PartitionId> untold = new HashSet<>();
    /** The offset from which records were last sent. */
    private final Map<PartitionId, Long> sentFrom = new HashMap<>();
    private long toldAt = now();
    private boolean isTimeToTell;
    /** Guarded by {@code this}, as are the following fields. */
    private final Map<PartitionId, Cursor> cursors = new HashMap<>();
    private final Set<PartitionId> waiting = new LinkedHashSet<>();
    private long sent;
    private long taken;
    private boolean ended;

    /** @param leaderships returns null for a partition that this node does not lead */
    Feed(Hello follower, PeerStream stream, Function<PartitionId, Leadership> leaderships, ReplicationThrottle throttle) {
        this.follower = follower;
        this.stream = stream;
        this.leaderships = leaderships;
        this.throttle = throttle;
    }

    /** Blocks until the connection closes. */
    void serve() throws IOException {
        Thread.ofVirtual().name("replica sender to node " + follower.node()).start(this::send);
        try {
            while (true) {
                take(Report.read(stream.read()));
            }
        } finally {
            end();
        }
    }

    private void take(Report report) {
        for (Report.Progress progress : report.progress()) {
            Leadership leadership = leaderships.apply(progress.partition());
            if (leadership != null) {
                count(leadership, progress);
            }
        }
        synchronized (this) {
            taken = Math.max(taken, report.supply());
            for (Report.Progress progress : report.progress()) {
                if (progress.position().leaderEpoch() == Report.GONE) {
                    cursors.remove(progress.partition());
                    waiting.remove(progress.partition());
                } else {
                    cursors.put(progress.partition(), Cursor.of(progress, cursors.get(progress.partition())));
                    waiting.add(progress.partition());
                }
            }
            notifyAll();
        }
    }

    /**
     * Records the follower's progress if its log is a prefix of the leader's, and subscribes to the partition's
     * appends. Must be called again before each send: this node may have become the leader after the follower's last
     * acknowledgement, and the partition would otherwise never be checked again.
     */
    private void count(Leadership leadership, Report.Progress progress) {
        FetchPosition position = progress.position();
        if (position.leaderEpoch() != leadership.epoch()) {
            leadership.remove(news);
            return;
        }
        leadership.add(news);
        try {
            if (diverging(leadership.log(), position) == null && position.offset() <= leadership.log().endOffset()) {
                leadership.fetched(new FollowerFetch(follower.node(), follower.nodeEpoch(), position.offset(), progress.journaled()), progress.start());
            }
        } catch (ApiException e) {
            LOG.debug("{}: {}", leadership.log().topicPartition(), e.getMessage());
        }
    }

    private static EpochEnd diverging(PartitionLog log, FetchPosition position) {
        if (position.lastEpoch() < 0) {
            // An empty log that starts after the leader's log end offset, as after an unclean leader election.
            return position.offset() > log.endOffset() ? new EpochEnd(log.leaderEpoch(), log.endOffset()) : null;
        }
        PartitionLog.EpochEnd end = log.endOfEpoch(position.lastEpoch());
        return EpochEnd.diverging(new EpochEnd(end.leaderEpoch(), end.endOffset()), position.lastEpoch(), position.offset()).orElse(null);
    }

    private synchronized void isNew(PartitionId partition) {
        if (cursors.containsKey(partition) && waiting.add(partition)) {
            notifyAll();
        }
    }

    private void send() {
        try {
            for (Map<PartitionId, Cursor> next = next(); next != null; next = next()) {
                Prepared prepared = prepare(next);
                if (prepared.supply.parts().isEmpty()) {
                    continue;
                }
                synchronized (this) {
                    sent = prepared.supply.number();
                }
                stream.write(prepared.supply.head(), prepared.bytes, channel -> {
                    for (Records records : prepared.records) {
                        write(records, channel);
                    }
                });
            }
        } catch (IOException e) {
            LOG.debug("replication to node {} stopped: {}", follower.node(), e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("replication to node {} failed, closing the connection", follower.node(), e);
        } finally {
            stream.close();
        }
    }

    /**
     * Blocks until there is something to send and the previous request is acknowledged.
     *
     * @return null once the connection has closed
     */
    private synchronized Map<PartitionId, Cursor> next() throws InterruptedException {
        while (!ended && (taken < sent || !isAnyWaiting())) {
            // A timed wait costs a timer. While a request is in flight, its acknowledgement ends the wait.
            wait(untold.isEmpty() || taken < sent ? 0 : TELLING_MILLIS);
        }
        if (ended) {
            return null;
        }
        Map<PartitionId, Cursor> next = new LinkedHashMap<>();
        for (PartitionId partition : waiting) {
            next.put(partition, cursors.get(partition));
        }
        waiting.clear();
        return next;
    }

    private boolean isAnyWaiting() {
        isTimeToTell = !untold.isEmpty() && now() - toldAt >= TELLING_MILLIS;
        if (isTimeToTell) {
            untold.stream().filter(cursors::containsKey).forEach(waiting::add);
            untold.clear();
            toldAt = now();
        }
        return !waiting.isEmpty();
    }

    private Prepared prepare(Map<PartitionId, Cursor> asked) {
        List<Supply.Part> parts = new ArrayList<>();
        List<Records> all = new ArrayList<>();
        int bytes = 0;
        for (Iterator<Map.Entry<PartitionId, Cursor>> left = asked.entrySet().iterator(); left.hasNext(); ) {
            Map.Entry<PartitionId, Cursor> entry = left.next();
            if (bytes >= MOST_BYTES) {
                // The remaining partitions go first in the next request.
                isNew(entry.getKey());
                continue;
            }
            Leadership leadership = leaderships.apply(entry.getKey());
            Cursor cursor = entry.getValue();
            FetchPosition position = cursor.position();
            if (leadership == null || leadership.epoch() != position.leaderEpoch()) {
                parts.add(new Supply.Part(entry.getKey(), position, null, 0));
                continue;
            }
            count(leadership, cursor.progress());
            long waits = throttle.waits(entry.getKey(), follower.node(), now());
            if (waits > 0) {
                if (throttled.add(entry.getKey())) {
                    later(entry.getKey(), Math.min(waits, LONGEST_THROTTLE_MILLIS));
                }
                continue;
            }
            try {
                Records records = records(leadership.log(), position);
                EpochEnd diverging = diverging(leadership.log(), position);
                FetchAnswer answer = leadership.answer(diverging);
                boolean hasRecords = diverging == null && records.sizeInBytes() > 0;
                boolean hasNews = hasRecords || cursor.isUrgent(answer) || isTimeToTell && cursor.isNews(answer);
                // A partition that is sent is checked again when its acknowledgement arrives.
                if (!hasNews && !cursor.isSettled(answer)) {
                    untold.add(entry.getKey());
                }
                if (hasNews) {
                    told(entry.getKey(), answer);
                    parts.add(new Supply.Part(entry.getKey(), position, answer, hasRecords ? records.sizeInBytes() : 0));
                    if (hasRecords) {
                        verifyIfRefused(entry.getKey(), leadership.log(), position.offset());
                        all.add(records);
                        bytes += records.sizeInBytes();
                        throttle.sent(entry.getKey(), follower.node(), records.sizeInBytes(), now());
                    }
                }
            } catch (ApiException e) {
                LOG.warn("{}: cannot replicate to node {}: {}", leadership.log().topicPartition(), follower.node(), e.getMessage());
            }
        }
        return new Prepared(new Supply(sent + 1, parts), all, bytes);
    }

    /**
     * A follower that requests the same offset again may have found a bad CRC. The leader otherwise checks each CRC
     * only once after a start.
     */
    private void verifyIfRefused(PartitionId partition, PartitionLog log, long offset) {
        Long before = sentFrom.put(partition, offset);
        if (before != null && before == offset) {
            log.replica().verify(offset, MOST_BYTES_OF_ONE);
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void later(PartitionId partition, long millis) {
        Thread.ofVirtual().name("throttled replica").start(() -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            throttled.remove(partition);
            isNew(partition);
        });
    }

    private synchronized void told(PartitionId partition, FetchAnswer answer) {
        cursors.computeIfPresent(partition, (_, cursor) -> cursor.told(answer));
    }

    private static Records records(PartitionLog log, FetchPosition position) {
        long end = log.endOffset();
        return position.offset() < log.startOffset() || position.offset() >= end ? MemoryRecords.EMPTY
                : log.read(position.offset(), MOST_BYTES_OF_ONE, end, true);
    }

    private static void write(Records records, TransferableChannel channel) throws IOException {
        int size = records.sizeInBytes();
        for (int written = 0; written < size; ) {
            int more = records.writeTo(channel, written, size - written);
            if (more <= 0) {
                // The segment was truncated meanwhile. The follower would misread the following bytes as records.
                throw new IOException("the segment was truncated while its records were being sent");
            }
            written += more;
        }
    }

    private void end() {
        Set<PartitionId> followed;
        synchronized (this) {
            ended = true;
            followed = Set.copyOf(cursors.keySet());
            notifyAll();
        }
        followed.stream().map(leaderships).filter(leadership -> leadership != null).forEach(leadership -> leadership.remove(news));
    }
}
