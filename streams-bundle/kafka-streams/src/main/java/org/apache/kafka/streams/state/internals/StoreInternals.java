package org.apache.kafka.streams.state.internals;

import java.io.File;
import org.apache.kafka.common.header.Headers;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;

/** Exposes package-private members of Kafka Streams' stores to Millrace's engine. */
public final class StoreInternals {

    private StoreInternals() {}

    public static RocksDB database(RocksDBStore store) {
        return store.db;
    }

    public static File directory(RocksDBStore store) {
        return store.dbDir;
    }

    /** Returns the column family in which the store notes that it is open. */
    public static ColumnFamilyHandle offsetsColumnFamily(RocksDBStore store) {
        return ((AbstractColumnFamilyAccessor) store.cfAccessor).offsetColumnFamilyHandle();
    }

    /** Returns the changelog key of an entry of a suppression buffer. */
    public static byte[] changelogKey(BufferKey key) {
        return key.key().get();
    }

    /** Returns the changelog value of an entry of a suppression buffer. */
    public static byte[] changelogValue(BufferKey key, BufferValue value) {
        return value.serialize(Long.BYTES).putLong(key.time()).array();
    }

    /** Returns the headers that name the format of {@link #changelogValue}. */
    public static Headers changelogHeaders() {
        return InMemoryTimeOrderedKeyValueChangeBuffer.CHANGELOG_HEADERS;
    }
}
