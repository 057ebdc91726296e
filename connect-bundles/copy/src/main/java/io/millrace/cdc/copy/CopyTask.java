package io.millrace.cdc.copy;

import io.millrace.database.plugin.Drivers;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** One of a copy's two tasks. They are separate so that the source can discard its log while the target is down. */
public final class CopyTask extends SourceTask {

    static final String READER = "reader";
    static final String WRITER = "writer";
    static final String VERSION = "1.0.0";

    /** Only {@link #abort} and {@link #committed} may be called while another thread polls. */
    interface Role {

        List<SourceRecord> poll() throws SQLException, InterruptedException;

        default void committed(SourceRecord written) {}

        /** Makes a running poll return soon. */
        void abort();

        /** Closes the connections. The next poll resumes from the committed state. */
        void disconnect();
    }

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private final CountDownLatch stopping = new CountDownLatch(1);
    private final AtomicBoolean stopped = new AtomicBoolean();
    private RunningCopy copy;
    private String roleName;
    private volatile Role role;
    private volatile long polls;

    @Override
    public void start(Map<String, String> properties) {
        CopyConfig config = CopyConfig.of(properties);
        roleName = properties.get(CopyConfig.ROLE);
        Supplier<Map<String, Object>> offset =
                () -> context.offsetStorageReader().offset(LogReader.PARTITION);
        // Read first, because a failure must not leave the copy acquired.
        Map<String, Object> start = roleName.equals(READER) ? offset.get() : null;
        copy = RunningCopy.acquire(config.name());
        role = roleName.equals(READER) ? new LogReader(config, copy, start, offset) : new TargetWriter(config, copy);
        if (roleName.equals(READER)) {
            Thread.ofVirtual().name("copy-idle-watch").start(this::disconnectWhilePaused);
        }
    }

    /** A task is not told of a pause, and a server does not shut down while a silent client has its log open. */
    private void disconnectWhilePaused() {
        try {
            for (long before = polls; !stopping.await(IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS); before = polls) {
                synchronized (this) {
                    if (polls == before) {
                        role.disconnect();
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized List<SourceRecord> poll() throws InterruptedException {
        if (stopped.get()) {
            return null;
        }
        try {
            List<SourceRecord> records = role.poll();
            polls++;
            copy.report(roleName, null);
            return records;
        } catch (SQLException | KafkaException e) {
            role.disconnect();
            if (stopped.get()) {
                return null;
            }
            String reason =
                    (roleName.equals(READER) ? "cannot read the source's log: " : "cannot write to the target: ")
                            + Sql.reason(e);
            copy.report(roleName, reason);
            throw new RetriableException(reason);
        }
    }

    @Override
    public void commitRecord(SourceRecord written, RecordMetadata metadata) {
        role.committed(written);
    }

    @Override
    public void stop() {
        if (role != null && stopped.compareAndSet(false, true)) {
            stopping.countDown();
            role.abort();
            synchronized (this) {
                role.disconnect();
            }
            copy.release();
            Drivers.deregister();
        }
    }

    @Override
    public String version() {
        return VERSION;
    }
}
