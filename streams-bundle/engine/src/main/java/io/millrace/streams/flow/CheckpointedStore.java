package io.millrace.streams.flow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A state store that can write local checkpoints. Only the thread of its task may call it. */
public interface CheckpointedStore {

    /** Returns whether the store was loaded from the checkpoint that {@link Task#prepare} was offered. */
    boolean isLoaded();

    /** Returns the size of the state that {@link #save} must copy, in bytes. It is 0 if the store links its files. */
    long copyBytes();

    /**
     * Writes the store's contents to an empty directory. Call it only directly after a commit or a restoration.
     *
     * @return the properties to keep with the files
     */
    Map<String, String> save(Path directory) throws IOException;
}
