package io.millrace.sql.session;

import io.millrace.sql.exec.MemoryPool;

/**
 * The limits that all sessions of a node share.
 *
 * @param statementBytes the largest statement, and the largest message from a client
 * @param cores          the CPU time that statements may use in each unit of time
 */
public record SqlLimits(
        int connections, int statementBytes, MemoryPool memory, double cores, PerUser perUser, Timeouts timeouts) {

    /** 0 is no limit. */
    public record PerUser(int connections, long memoryBytes) {}

    /** In milliseconds; 0 is no limit. */
    public record Timeouts(long statement, long idle, long idleInTransaction) {}

    public static final SqlLimits DEFAULT = new SqlLimits(100, 1 << 20, new MemoryPool(256L << 20));

    public SqlLimits(int connections, int statementBytes, MemoryPool memory) {
        this(connections, statementBytes, memory, 1, new PerUser(0, 0), new Timeouts(0, 0, 0));
    }
}
