package io.millrace.sql.session;

import io.millrace.sql.exec.MemoryPool;

/**
 * The limits that all sessions of a node share.
 *
 * @param statementBytes the largest statement, and the largest message from a client
 */
public record SqlLimits(int connections, int statementBytes, MemoryPool memory) {

    public static final SqlLimits DEFAULT = new SqlLimits(100, 1 << 20, new MemoryPool(256L << 20));
}
