package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.ArrayList;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The aborted transactions whose markers are in one segment, in Kafka's {@code .txnindex} format. The file exists only if there are any, and is
 * read when it is first asked for. The format has no checksum, so what an earlier run left is compared with the log once ({@link Witness}).
 */
final class AbortedTransactions {

    private static final short VERSION = 0;
    static final int ENTRY = 2 + 8 + 8 + 8 + 8;

    /** @param lastStableOffset where it was before the marker */
    record Entry(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {

        AbortedTransaction toFetchResponse() {
            return new AbortedTransaction().setProducerId(producerId).setFirstOffset(firstOffset);
        }
    }

    /** The log, which has what the file is an index of. */
    interface Witness {

        /** Whether the log has these markers, and their transactions begin where it is said. Reads no more than those transactions. */
        boolean confirms(List<Entry> entries);

        /** What the segment's own batches say. Reads all of it. */
        List<Entry> replay() throws IOException;

        /** Whether the segment is sealed, and its readable batches end before the next segment. Reads all of it. */
        default boolean isShort() {
            return false;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(AbortedTransactions.class);

    /** Taken before this object's own lock, which {@link OpenSegments} wants while it makes room for a file that a witness reads. */
    private final Object confirming = new Object();
    /** Held while the file is written; taken after the one above and before this object's own. */
    private final Object writing = new Object();
    /** Null once the file was found to be true, or is this run's own. */
    private volatile Witness witness;
    private volatile Path file;
    /** Null until it was read; replaced as a whole. */
    private volatile List<Entry> entries;
    /** How many of them are in the file. */
    private int stored;
    /** Whether the file is more than these, or something else. */
    private boolean garbled;
    /** The file still has the entries from before {@link #beginRebuild}. */
    private boolean outdated;
    /** How many entries the file has lost, according to {@link TransactionIndexCount}. */
    private volatile int missing;
    /** The entries were rebuilt from a short segment. They must not replace the file, because the operator may put the whole segment back. */
    private volatile boolean keepsFile;
    /** What a recovery took out, since it would find it again in the log. */
    private List<Entry> dropped = List.of();

    AbortedTransactions(Path file) {
        this.file = file;
    }

    /** Goes on in another file, which has what this one has. */
    synchronized void moveTo(Path copy) {
        file = copy;
    }

    /** Has the log asked before anybody is told. */
    void suspect(Witness log) {
        witness = log;
    }

    private void confirm() {
        synchronized (confirming) {
            Witness log = witness;
            if (log == null) {
                return;
            }
            List<Entry> known = load();
            if (missing > 0 || isGarbled() || !log.confirms(known) || !log.confirms(dropped)) {
                replace(log);
            } else if (!known.isEmpty()) {
                raiseCount();
            }
            dropped = List.of();
            witness = null;
        }
    }

    /** Kafka and earlier releases leave no count, and a power failure may leave an old one. */
    private void raiseCount() {
        synchronized (writing) {
            synchronized (this) {
                try {
                    if (TransactionIndexCount.read(file) < stored) {
                        TransactionIndexCount.write(file, stored);
                    }
                } catch (IOException e) {
                    LOG.warn("{}: cannot store the number of its entries: {}", file, e.toString());
                }
            }
        }
    }

    private void replace(Witness log) {
        try {
            if (log.isShort()) {
                keepsFile = true;
                // The entries that recovery has added must still reach the file.
                flush();
            }
            List<Entry> replayed = log.replay();
            LOG.warn("{} does not match the log; rebuilding it with {} aborted transactions", file, replayed.size());
            synchronized (writing) {
                take(replayed);
            }
        } catch (IOException e) {
            throw new KafkaStorageException(file + " does not match the log, and the log cannot be read: " + e.getMessage(), e);
        }
        try {
            flush();
        } catch (IOException e) {
            LOG.warn("{}: cannot write the rebuilt transaction index, keeping it in memory: {}", file, e.toString());
        }
    }

    private synchronized void take(List<Entry> replayed) {
        // What was added meanwhile is in the log as well.
        List<Entry> more = new ArrayList<>(replayed);
        long last = replayed.isEmpty() ? -1 : replayed.getLast().lastOffset;
        unconfirmed().stream().skip(stored).filter(entry -> entry.lastOffset > last).forEach(more::add);
        entries = List.copyOf(more);
        stored = 0;
        missing = 0;
        garbled = true;
    }

    private synchronized boolean isGarbled() {
        return garbled;
    }

    private List<Entry> entries() {
        if (witness != null) {
            confirm();
        }
        List<Entry> known = unconfirmed();
        if (missing > 0) {
            throw new CorruptRecordException(file + " has lost " + missing + " entries while the node was running; restart the node to rebuild it");
        }
        return known;
    }

    private List<Entry> unconfirmed() {
        List<Entry> known = entries;
        return known != null ? known : load();
    }

    private synchronized List<Entry> load() {
        List<Entry> known = entries;
        if (known == null) {
            int expected = 0;
            try {
                expected = TransactionIndexCount.read(file);
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                List<Entry> read = new ArrayList<>();
                while (bytes.remaining() >= ENTRY && bytes.getShort() == VERSION) {
                    read.add(new Entry(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
                }
                garbled = bytes.hasRemaining();
                known = List.copyOf(read);
            } catch (NoSuchFileException _) {
                known = List.of();
            } catch (IOException e) {
                throw new KafkaStorageException(file + " cannot be read: " + e.getMessage(), e);
            }
            missing = Math.max(0, expected - known.size());
            entries = known;
            stored = known.size();
        }
        return known;
    }

    /** The file has it after the next {@link #flush}; until then it can be found again in the log. */
    synchronized void add(Entry entry) {
        // An appender does not wait for the others to be confirmed.
        List<Entry> more = new ArrayList<>(unconfirmed());
        more.add(entry);
        entries = more;
    }

    /** Makes the file hold what was added. Durable on return; nobody who reads or adds waits for that. */
    void flush() throws IOException {
        synchronized (writing) {
            List<Entry> all;
            int from;
            Path to;
            boolean replaces;
            synchronized (this) {
                all = entries;
                from = stored;
                to = file;
                replaces = (garbled || outdated) && from == 0;
                if (all == null || all.size() == from && !garbled && !outdated || replaces && keepsFile) {
                    return;
                }
            }
            write(to, from, all.subList(from, all.size()), replaces);
            TransactionIndexCount.write(to, all.size() + missing);
            synchronized (this) {
                if (to.equals(file)) {
                    stored = all.size();
                    garbled = false;
                    outdated = false;
                }
            }
        }
    }

    /** As {@link #flush}, for a segment whose truncated successor will trust the file. */
    void flushForTruncation() throws IOException {
        keepsFile = false;
        flush();
    }

    static void write(Path file, int from, List<Entry> entries, boolean replaces) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entries.size() * ENTRY);
        for (Entry entry : entries) {
            bytes.putShort(VERSION).putLong(entry.producerId).putLong(entry.firstOffset).putLong(entry.lastOffset).putLong(entry.lastStableOffset);
        }
        bytes.flip();
        if (replaces) {
            // A rebuilt index takes the place of entries that no recovery looks for again.
            DurableFile.replace(file, bytes);
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long at = (long) from * ENTRY;
            channel.truncate(at);
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
            channel.force(true);
        }
        DurableFile.syncFolder(file.getParent());
    }

    /** What is in the file is read again when it is asked for. */
    synchronized void release() {
        if (entries != null && entries.size() == stored && !garbled && !outdated) {
            entries = null;
        }
    }

    synchronized void clear() throws IOException {
        TransactionIndexCount.write(file, 0);
        Files.deleteIfExists(file);
        entries = List.of();
        stored = 0;
        missing = 0;
        garbled = false;
        outdated = false;
    }

    /** As {@code truncateTo(0)}, but the file stays until the next {@link #flush}: the stored recovery point may still vouch for it. */
    synchronized void beginRebuild() {
        dropped = unconfirmed();
        outdated = !dropped.isEmpty();
        entries = List.of();
        stored = 0;
    }

    /** Forgets what ended at or after the offset: a recovery looks for it in the log. To be called before {@link #suspect}. */
    synchronized void truncateTo(long offset) throws IOException {
        List<Entry> all = unconfirmed();
        List<Entry> kept = all.stream().filter(entry -> entry.lastOffset < offset).toList();
        if (kept.size() < all.size()) {
            dropped = all.stream().filter(entry -> entry.lastOffset >= offset).toList();
            TransactionIndexCount.write(file, kept.size() + missing);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate((long) kept.size() * ENTRY);
                channel.force(true);
            }
            entries = kept;
            stored = kept.size();
        }
    }

    boolean isEmpty() {
        return entries().isEmpty();
    }

    void collect(long fromOffset, long toOffset, List<Entry> into) {
        for (Entry entry : entries()) {
            if (entry.lastOffset >= fromOffset && entry.firstOffset < toOffset) {
                into.add(entry);
            }
        }
    }

    Path file() {
        return file;
    }
}
