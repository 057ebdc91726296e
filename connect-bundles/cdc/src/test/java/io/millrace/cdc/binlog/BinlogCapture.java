package io.millrace.cdc.binlog;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Acts as the runtime for a task: stores offsets with the records, restarts it on failure and copies the table. */
final class BinlogCapture {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, String> settings;
    private final Map<Object, Map<String, ?>> offsets = new HashMap<>();
    private final List<SourceRecord> records = new ArrayList<>();
    private final Map<Integer, String> copy = new TreeMap<>();
    private BinlogSourceTask task;
    private int commits;

    BinlogCapture(Map<String, String> settings) {
        this.settings = settings;
    }

    BinlogCapture start() {
        ClassLoader loader = getClass().getClassLoader();
        OffsetStorageReader reader = (OffsetStorageReader) Proxy.newProxyInstance(
                loader, new Class<?>[] {OffsetStorageReader.class}, (_, method, arguments) -> {
                    if (method.getName().equals("offset")) {
                        return offsets.get(arguments[0]);
                    }
                    Map<Object, Object> found = new HashMap<>();
                    ((Iterable<?>) arguments[0]).forEach(partition -> found.put(partition, offsets.get(partition)));
                    return found;
                });
        task = new BinlogSourceTask();
        task.initialize((SourceTaskContext) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {SourceTaskContext.class},
                (_, method, _) -> method.getName().equals("offsetStorageReader")
                        ? reader
                        : method.getName().equals("configs") ? settings : null));
        task.start(settings);
        return this;
    }

    List<String> warnings() {
        return task.taskWarnings();
    }

    /** Returns how many offsets were stored, including those of heartbeats. */
    int commits() {
        return commits;
    }

    void stop() {
        task.stop();
    }

    /** Returns the {@code note} column by row id, as a sink would have it now. */
    Map<Integer, String> copy() {
        return copy;
    }

    /** Returns the row records received since the last call, waiting for at least this many. */
    List<SourceRecord> take(int count) throws InterruptedException {
        runUntil(() -> records.size() >= count);
        List<SourceRecord> taken = List.copyOf(records);
        records.clear();
        return taken;
    }

    void runUntil(BooleanSupplier done) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("timed out after " + TIMEOUT + "; copy: " + copy);
            }
            try {
                List<SourceRecord> polled = task.poll();
                for (SourceRecord record : polled == null ? List.<SourceRecord>of() : polled) {
                    commit(record);
                }
            } catch (RetriableException _) {
                continue;
            } catch (ConnectException _) {
                stop();
                start();
            }
        }
    }

    private void commit(SourceRecord record) throws InterruptedException {
        if (record.sourceOffset() != null) {
            offsets.put(record.sourcePartition(), record.sourceOffset());
            commits++;
        }
        task.commitRecord(record, null);
        if (record.topic() != null
                && record.key() instanceof Struct key
                && key.schema().field("id") != null) {
            records.add(record);
            Struct after = record.value() == null ? null : ((Struct) record.value()).getStruct("after");
            if (after == null) {
                copy.remove(key.getInt32("id"));
            } else {
                copy.put(key.getInt32("id"), after.getString("note"));
            }
        }
    }
}
