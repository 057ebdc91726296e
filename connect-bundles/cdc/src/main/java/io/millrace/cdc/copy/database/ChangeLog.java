package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.log.FrameBuilder;
import java.sql.SQLException;

/** A stream of a source's committed changes, in commit order. For one thread. */
public interface ChangeLog extends AutoCloseable {

    /** Reads until the frame is full or nothing more is available; waits a few milliseconds if there is nothing. */
    void read(FrameBuilder frame) throws SQLException, InterruptedException;

    /** The server may discard its log before this position. */
    void acknowledge(long position) throws SQLException;

    @Override
    void close();
}
