package io.millrace.cdc.copy;

import io.millrace.cdc.copy.database.ChangeLog;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.ReplacedLogException;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.log.Fragments;
import io.millrace.cdc.copy.log.FrameBuilder;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task that reads the source's log into the topic. Its position is an ordinary source offset, committed with the
 * records.
 */
final class LogReader implements CopyTask.Role {

    static final Map<String, String> PARTITION = Map.of("copy", "log");

    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
    private static final long PROGRESS_NANOS = Duration.ofMillis(200).toNanos();
    /** The least time between frames that are not full, because each costs a transaction on both sides. */
    private static final long LINGER_NANOS = Duration.ofMillis(50).toNanos();
    /** Empty frames are sent periodically, because a gap in the topic is only detected at the next frame. */
    private static final long HEARTBEAT_NANOS = Duration.ofSeconds(10).toNanos();

    private final CopyConfig config;
    private final RunningCopy copy;
    private final Supplier<Map<String, Object>> committedOffset;
    private final Set<Long> ownEpochs = new HashSet<>();
    private final AtomicLong committed = new AtomicLong();
    private volatile Connections connections = new Connections();
    private volatile long epoch;
    private String server = "";
    private long position;
    private long logId;
    private long lastCommit;
    private boolean replaced;
    private long sequence;
    private boolean finished;
    private long acknowledged;
    private long sentNanos;
    private ChangeLog log;
    private FrameBuilder frame;

    /**
     * @param offset null for a new copy
     * @param committedOffset reads the offset again
     */
    LogReader(
            CopyConfig config,
            RunningCopy copy,
            Map<String, Object> offset,
            Supplier<Map<String, Object>> committedOffset) {
        this.config = config;
        this.copy = copy;
        this.committedOffset = committedOffset;
        if (offset != null) {
            resumeFrom(offset);
        }
    }

    private void resumeFrom(Map<String, Object> offset) {
        server = (String) offset.get("server");
        epoch = ((Number) offset.get("epoch")).longValue();
        ownEpochs.add(epoch);
        position = ((Number) offset.get("position")).longValue();
        logId = ((Number) offset.getOrDefault("log", 0L)).longValue();
        lastCommit = ((Number) offset.getOrDefault("commit", 0L)).longValue();
        sequence = ((Number) offset.get("sequence")).longValue();
        finished = (Boolean) offset.get("finished");
        replaced = false;
        committed.set(position);
    }

    @Override
    public List<SourceRecord> poll() throws SQLException, InterruptedException {
        if (finished) {
            copy.logRemoved();
            Thread.sleep(200);
            return null;
        }
        if (copy.isFinished()) {
            return finish();
        }
        if (log == null) {
            connect();
            return send();
        }
        long durable = committed.get();
        if (durable > acknowledged) {
            log.acknowledge(durable);
            acknowledged = durable;
        }
        // The runtime backs off after an empty poll that returns immediately.
        long start = System.nanoTime();
        do {
            read();
        } while (!frame.isFull()
                && (frame.inTransaction() || !frame.hasChanges() || System.nanoTime() - sentNanos < LINGER_NANOS)
                && System.nanoTime() - start < LINGER_NANOS);
        long silent = System.nanoTime() - sentNanos;
        boolean due = frame.isFull()
                || (!frame.inTransaction() && frame.hasChanges())
                || ((frame.reached() > position || log.id() != logId) && silent > PROGRESS_NANOS)
                || silent > HEARTBEAT_NANOS;
        return due ? send() : null;
    }

    private void read() throws SQLException, InterruptedException {
        try {
            log.read(frame);
        } catch (ReplacedLogException e) {
            replaced = true;
            throw e;
        }
    }

    private void connect() throws SQLException {
        CopyTopic.create(config);
        Source source = config.settings().source().openSource(config.settings().id(), connections);
        String identity = source.identity();
        if (!identity.equals(server) || replaced || !source.canResume(position, logId, lastCommit)) {
            requireNoSuccessor();
            if (!server.isEmpty()) {
                LOG.warn(
                        "copy {}: {}; taking a new snapshot of all tables",
                        config.name(),
                        identity.equals(server)
                                ? "the source was restored, or its log cannot be read from the stored position"
                                : "the source is now a different server");
            }
            // The gap remains if starting fails and its cause is then removed.
            replaced = true;
            position = source.startLog();
            server = identity;
            logId = 0;
            lastCommit = 0;
            replaced = false;
            epoch = new SecureRandom().nextLong();
            ownEpochs.add(epoch);
            committed.set(0);
        }
        acknowledged = 0;
        frame = new FrameBuilder(position, new LayoutFilter(config.settings().rules(), source, copy));
        log = source.readLog(position, logId, config.settings().rules(), new CopiedDefinitions(copy));
    }

    /**
     * A zombie cannot resume either, because its successor has advanced the replication slot. It must not replace that
     * slot. A successor commits its offset before it advances the slot, so call this after looking at the slot.
     */
    private void requireNoSuccessor() throws SQLException {
        Map<String, Object> offset = committedOffset.get();
        if (offset == null) {
            return;
        }
        long committedEpoch = ((Number) offset.get("epoch")).longValue();
        long committedPosition = ((Number) offset.get("position")).longValue();
        if (committedEpoch == epoch ? committedPosition > position : !ownEpochs.contains(committedEpoch)) {
            // If the task is not stopped, its next write is fenced.
            resumeFrom(offset);
            throw new SQLException("another node has taken over the copy");
        }
    }

    private List<SourceRecord> finish() throws SQLException {
        disconnect();
        try (Source source =
                config.settings().source().openSource(config.settings().id(), connections)) {
            source.removeLog();
        }
        finished = true;
        frame = new FrameBuilder(position);
        return send();
    }

    private List<SourceRecord> send() {
        logId = log == null ? logId : log.id();
        lastCommit = Math.max(lastCommit, log == null ? 0 : log.lastCommit());
        position = frame.reached();
        sentNanos = System.nanoTime();
        List<byte[]> fragments = Fragments.split(frame.take(epoch, ++sequence));
        Map<String, Object> offset = Map.of(
                "server",
                server,
                "epoch",
                epoch,
                "position",
                position,
                "log",
                logId,
                "commit",
                lastCommit,
                "sequence",
                sequence,
                "finished",
                finished);
        List<SourceRecord> records = new ArrayList<>();
        for (byte[] fragment : fragments) {
            records.add(new SourceRecord(PARTITION, offset, config.topic(), 0, Schema.BYTES_SCHEMA, fragment));
        }
        return records;
    }

    @Override
    public void committed(SourceRecord written) {
        if (written.sourceOffset().get("epoch").equals(epoch)) {
            committed.set((Long) written.sourceOffset().get("position"));
        }
    }

    @Override
    public void abort() {
        connections.close();
    }

    @Override
    public void disconnect() {
        if (log != null) {
            log.close();
            log = null;
        }
        connections.close();
        connections = new Connections();
    }
}
