package io.millrace.sql.exec;

import io.millrace.sql.catalog.Memory;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all statements of a node may hold together, by estimate. Thread-safe. */
public final class MemoryPool {

    /** What a session may hold even if the pool is exhausted, so that an operator can find and end the cause. */
    private static final long ALLOWANCE = 64 << 10;

    private final MemoryPool whole;
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public MemoryPool(long limit) {
        this(null, limit);
    }

    private MemoryPool(MemoryPool whole, long limit) {
        this.whole = whole;
        this.limit = limit;
    }

    /** Returns the part of this pool that one user may take; for the limit 0, all of it. */
    public MemoryPool part(long userLimit) {
        return userLimit == 0 ? this : new MemoryPool(this, userLimit);
    }

    /** Returns a pool whose limit is exceeded afterwards; null if there is none. */
    private MemoryPool add(long bytes) {
        MemoryPool exceeded = whole == null ? null : whole.add(bytes);
        return used.addAndGet(bytes) > limit ? this : exceeded;
    }

    private SqlException exhausted() {
        return SqlState.OUT_OF_MEMORY.error((whole == null ? "the running queries" : "the user's queries")
                + " need more than " + (limit >> 20)
                + " MiB of memory; narrow this one, use a materialized view, or raise "
                + (whole == null ? "sql.query.memory.bytes" : "sql.query.memory.per.user.bytes"));
    }

    public long used() {
        return used.get();
    }

    /** Opens an account without a parent. */
    public Account account() {
        return new Account(null);
    }

    /** A part of the pool, for one thread. Closing it returns what it and its children hold. */
    public final class Account implements Memory {

        private final Account parent;
        private long held;
        private boolean closed;

        private Account(Account parent) {
            this.parent = parent;
        }

        public Account child() {
            return new Account(this);
        }

        @Override
        public void reserve(long bytes) {
            Account root = this;
            for (Account account = this; account != null; account = account.parent) {
                if (account.closed || bytes == 0) {
                    return;
                }
                root = account;
            }
            for (Account account = this; account != null; account = account.parent) {
                account.held += bytes;
            }
            MemoryPool exceeded = add(bytes);
            if (exceeded != null && bytes > 0 && root.held > Math.min(ALLOWANCE, exceeded.limit)) {
                reserve(-bytes);
                throw exceeded.exhausted();
            }
        }

        /** Another thread may get an earlier value. */
        public long held() {
            return held;
        }

        /** Reserves the memory of a row in a collection, and returns the row. */
        public Object[] hold(Object[] row) {
            reserve(48 + Values.size(row));
            return row;
        }

        @Override
        public void close() {
            reserve(-held);
            closed = true;
        }
    }
}
