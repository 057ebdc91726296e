package io.millrace.sql.exec;

import io.millrace.sql.catalog.Memory;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all statements of a node may hold together, by estimate. Thread-safe. */
public final class MemoryPool {

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public MemoryPool(long limit) {
        this.limit = limit;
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
            for (Account account = this; account != null; account = account.parent) {
                if (account.closed) {
                    return;
                }
            }
            for (Account account = this; account != null; account = account.parent) {
                account.held += bytes;
            }
            if (used.addAndGet(bytes) > limit && bytes > 0) {
                reserve(-bytes);
                throw SqlState.OUT_OF_MEMORY.error("the running queries need more than " + (limit >> 20)
                        + " MiB of memory; narrow this one, use a materialized view, or raise sql.query.memory.bytes");
            }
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
