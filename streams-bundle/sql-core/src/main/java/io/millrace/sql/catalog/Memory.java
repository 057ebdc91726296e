package io.millrace.sql.catalog;

/** Heap that counts against the limits on query memory until it is closed. For the session's thread. */
public interface Memory extends AutoCloseable {

    /**
     * @param bytes negative to release
     * @throws SqlException if a limit would be exceeded
     */
    void reserve(long bytes);

    @Override
    void close();
}
