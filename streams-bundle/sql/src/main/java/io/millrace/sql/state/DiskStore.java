package io.millrace.sql.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/** A store in RocksDB. It needs no write-ahead log, because its directory is discarded when it closes. */
final class DiskStore implements Store {

    private static final String DATABASE = "database";
    private static final long WRITE_BUFFER_BYTES = 16 << 20;

    static {
        RocksDB.loadLibrary();
    }

    private final Path directory;
    private final BloomFilter filter = new BloomFilter();
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setAvoidFlushDuringShutdown(true)
            .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
    private final RocksDB database;

    /** @param checkpoint a directory that {@link #save} has written, or null for an empty store */
    DiskStore(Path directory, Path checkpoint) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
            if (checkpoint != null) {
                copy(checkpoint.resolve(DATABASE));
            }
            database = RocksDB.open(options, directory.toString());
        } catch (IOException | RocksDBException e) {
            release();
            throw failure(e);
        }
    }

    private void copy(Path source) throws IOException {
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.toList()) {
                Path target = directory.resolve(file.getFileName());
                if (!file.toString().endsWith(".sst") || !link(target, file)) {
                    Files.copy(file, target);
                }
            }
        }
    }

    /** Returns false if the file system has no hard links. */
    private static boolean link(Path link, Path existing) {
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    private IllegalStateException failure(Exception cause) {
        return new IllegalStateException("cannot use the SQL state in " + directory + ": " + cause.getMessage(), cause);
    }

    @Override
    public byte[] get(byte[] group, byte[] item) {
        try {
            return database.get(Store.key(group, item));
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void put(byte[] group, byte[] item, byte[] value) {
        try {
            if (value == null) {
                database.delete(writes, Store.key(group, item));
            } else {
                database.put(writes, Store.key(group, item), value);
            }
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public List<State.Entry> page(byte[] group, byte[] from, byte[] to, int limit) {
        List<State.Entry> page = new ArrayList<>();
        // Without the bound, a seek would step over the tombstones of all later items.
        try (Slice end = new Slice(to == null ? after(Store.key(group, State.FIRST)) : Store.key(group, to));
                ReadOptions reads = new ReadOptions().setIterateUpperBound(end);
                RocksIterator items = database.newIterator(reads)) {
            for (items.seek(Store.key(group, from)); items.isValid(); items.next()) {
                byte[] key = items.key();
                page.add(new State.Entry(
                        Arrays.copyOfRange(key, Integer.BYTES + group.length, key.length), items.value()));
                if (page.size() == limit) {
                    break;
                }
            }
            items.status();
        } catch (RocksDBException e) {
            throw failure(e);
        }
        return page;
    }

    /** Returns the first key after all that have the prefix. */
    private static byte[] after(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == -1) {
            last--;
        }
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
    }

    @Override
    public long size() {
        try {
            return database.getLongProperty("rocksdb.estimate-num-keys");
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void save(Path target) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            checkpoint.createCheckpoint(
                    target.resolve(DATABASE).toAbsolutePath().toString());
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        database.close();
        release();
    }

    private void release() {
        writes.close();
        options.close();
        filter.close();
        StateSpace.delete(directory);
    }
}
