package io.millrace.hosted.store;

import java.io.IOException;
import org.apache.kafka.streams.processor.StateStore;

/** A state store on the heap that writes its changelog at commit time. */
public interface HeapStore extends StateStore {

    /** Writes the changes since the last call to the changelog. Call it after all caches have been flushed. */
    void writeChangelog();

    /** Forwards each update immediately. Call it before the first update if the cache size is 0. */
    void enableImmediateForwarding();

    /** Disables the changelog. Call it before the first update if the store has none or is fed from it. */
    void disableLogging();

    /** Sets the listener that is called after every {@value ChangeBuffer#REPORT_BYTES} bytes of updates. It may throw. */
    void onGrowth(Runnable listener);

    /** Writes all entries. Call it only while no change is uncommitted. */
    void save(EntryFile file) throws IOException;

    /** Restores an entry that {@link #save} wrote, and calls the growth listener like an update. */
    void load(byte[] key, byte[] value);

    long entries();

    /** Returns the estimated heap usage in bytes. */
    long bytes();
}
