package io.millrace.hosted.query;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.hosted.query.PageBuffer.RawEntry;
import io.millrace.hosted.store.Fields;
import io.millrace.hosted.store.StoreLayers;
import io.millrace.hosted.task.Failure;
import io.millrace.hosted.task.StoreJson;
import io.millrace.hosted.task.TextKey;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.kstream.Window;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.StateSerdes;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.internals.WrappedStateStore;

/** Runs a range query on the serialized entries of a store, and decodes the page with the store's serdes. */
public final class StoreScanner {

    /** A task resumes processing after this many entries of a count. */
    private static final int COUNT_BATCH = 20_000;

    private final StoreScan scan;
    private final PageBuffer page;
    private final Bytes resumeKey;
    private final Map<Integer, Long> counts = new TreeMap<>();

    private StoreScanner(StoreScan scan) {
        this.scan = scan;
        this.page = new PageBuffer(scan.after(), scan.limit());
        this.resumeKey = scan.after() == null ? null : Cursor.key(scan.after());
    }

    /**
     * @param partitions     the store's partitions on this node
     * @param partitionCount the number of its partitions on all nodes
     * @throws HttpError if the query does not fit the store, or the store is unavailable
     */
    public static StorePage scan(StoreScan scan, List<StorePartition> partitions, int partitionCount) {
        StoreScanner scanner = new StoreScanner(scan);
        try {
            partitions.forEach(scanner::read);
        } catch (InvalidStateStoreException e) {
            throw new HttpError(503, "store " + scan.store() + " cannot be queried now: " + Failure.line(e));
        } catch (UnsupportedOperationException e) {
            throw scanner.notScannable();
        }
        List<StorePage.Entry> entries = new ArrayList<>();
        for (StorePartition partition : partitions) {
            List<Map.Entry<String, RawEntry>> own = scanner.page.entries().entrySet().stream()
                    .filter(entry -> entry.getValue().source() == partition)
                    .toList();
            if (!own.isEmpty()) {
                // Serdes need not be thread-safe either.
                entries.addAll(partition.read(() -> scanner.decode(partition, own)));
            }
        }
        entries.sort(Comparator.comparing(StorePage.Entry::cursor));
        return new StorePage(partitionCount, scanner.counts, entries, scanner.page.hasMore());
    }

    private HttpError notScannable() {
        return new HttpError(
                400,
                "store " + scan.store() + " does not support range queries; only Kafka Streams' own key-value, window"
                        + " and session stores do");
    }

    private StateSerdes<?, ?> serdes(StateStore store) {
        if (Fields.find(store, "serdes").orElse(null) instanceof StateSerdes<?, ?> serdes
                && store instanceof WrappedStateStore) {
            return serdes;
        }
        throw notScannable();
    }

    @SuppressWarnings("unchecked") // The store below the serdes holds bytes.
    private void read(StorePartition partition) {
        StateStore store = partition.store();
        serdes(store);
        Bytes first = key(partition, scan.from());
        Bytes from = resumeKey != null && (first == null || resumeKey.compareTo(first) > 0) ? resumeKey : first;
        Bytes to = key(partition, scan.to());
        StateStore bytes = ((WrappedStateStore<?, ?, ?>) store).wrapped();
        long count;
        if (bytes instanceof KeyValueStore<?, ?> keyed) {
            if (scan.timeFrom() != null || scan.timeTo() != null) {
                throw new HttpError(400, "store " + scan.store() + " has no windows, so a time range does not apply");
            }
            count = readKeys(partition, (KeyValueStore<Bytes, byte[]>) keyed, from, to);
        } else {
            count = partition.read(() -> readWindows(partition, openWindows(store, bytes, from, to)));
        }
        counts.put(partition.partition(), count);
    }

    private Bytes key(StorePartition partition, String text) {
        StateStore store = partition.store();
        return text == null
                ? null
                : partition.read(() -> Bytes.wrap(new StoreJson(store).serializeKey(TextKey.of(store, text))));
    }

    private long readKeys(StorePartition partition, KeyValueStore<Bytes, byte[]> store, Bytes from, Bytes to) {
        long count = 0;
        Bytes next = from;
        while (true) {
            Bytes start = next;
            Batch batch = partition.read(() -> readBatch(partition, store.range(start, to)));
            count += batch.count();
            if (batch.next() == null) {
                return count;
            }
            next = batch.next();
        }
    }

    /** @param next the key at which the count resumes, or null */
    private record Batch(int count, Bytes next) {}

    private Batch readBatch(StorePartition partition, KeyValueIterator<Bytes, byte[]> iterator) {
        try (iterator) {
            int count = 0;
            while (iterator.hasNext()) {
                KeyValue<Bytes, byte[]> entry = iterator.next();
                if (count == COUNT_BATCH) {
                    return new Batch(count, entry.key);
                } else if (scan.isCount()) {
                    count++;
                } else if (!page.offer(
                        Cursor.of(entry.key, partition.partition()),
                        new RawEntry(partition, entry.key, null, entry.value))) {
                    break;
                }
            }
            return new Batch(count, null);
        }
    }

    @SuppressWarnings("unchecked") // The store below the serdes holds bytes.
    private KeyValueIterator<Windowed<Bytes>, byte[]> openWindows(
            StateStore store, StateStore bytes, Bytes from, Bytes to) {
        // A record cache tries every segment in the time range, which from 1970 on takes many seconds.
        long earliest =
                Math.max(Objects.requireNonNullElse(scan.timeFrom(), 0L), StoreLayers.oldestRetainedTime(store));
        long latest = Objects.requireNonNullElse(scan.timeTo(), Long.MAX_VALUE);
        return switch (bytes) {
            case WindowStore<?, ?> windows -> ((WindowStore<Bytes, byte[]>) windows).fetch(from, to, earliest, latest);
            case SessionStore<?, ?> sessions ->
                ((SessionStore<Bytes, byte[]>) sessions).findSessions(from, to, earliest, latest);
            default -> throw notScannable();
        };
    }

    /** Reads the whole range, because these stores do not iterate in key order. */
    private long readWindows(StorePartition partition, KeyValueIterator<Windowed<Bytes>, byte[]> iterator) {
        try (iterator) {
            long count = 0;
            Windowed<Bytes> previous = null;
            int duplicate = 0;
            while (iterator.hasNext()) {
                KeyValue<Windowed<Bytes>, byte[]> entry = iterator.next();
                duplicate = entry.key.equals(previous) ? duplicate + 1 : 0;
                previous = entry.key;
                Window window = entry.key.window();
                if (scan.isCount()) {
                    count++;
                } else {
                    page.offer(
                            Cursor.of(entry.key.key(), window.start(), window.end(), partition.partition(), duplicate),
                            new RawEntry(partition, entry.key.key(), window, entry.value));
                }
            }
            return count;
        }
    }

    private List<StorePage.Entry> decode(StorePartition partition, List<Map.Entry<String, RawEntry>> entries) {
        StateSerdes<?, ?> serdes = serdes(partition.store());
        StoreJson json = new StoreJson(partition.store());
        List<StorePage.Entry> decoded = new ArrayList<>();
        for (Map.Entry<String, RawEntry> entry : entries) {
            RawEntry raw = entry.getValue();
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            try {
                node.set("key", json.key(serdes.keyFrom(raw.key().get(), new RecordHeaders())));
                if (raw.window() != null) {
                    node.put("start", raw.window().start())
                            .put("end", raw.window().end());
                }
                node.set("value", json.value(serdes.valueFrom(raw.value(), new RecordHeaders())));
            } catch (RuntimeException e) {
                throw new HttpError(
                        500,
                        "the serdes of store " + scan.store() + " cannot read the entry with the key " + raw.key()
                                + ": " + Failure.line(e));
            }
            decoded.add(new StorePage.Entry(entry.getKey(), partition.partition(), node.toString()));
        }
        return decoded;
    }
}
