package io.millrace.sql.backend;

import io.millrace.api.broker.Access;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.state.State;
import java.util.function.LongConsumer;

/** What a scan costs: its heap counts as query memory, and the records that it reads against the caller's quota. */
final class ScanAccount implements AutoCloseable {

    /** A reader and a decoder. */
    private static final long PARTITION_BYTES = 1 << 10;
    /** A larger state moves to disk when the node needs the heap. */
    private static final long RESIDENT_STATE_BYTES = 1 << 20;
    /** Looking up the quota for each record would slow the scan. */
    private static final long SETTLE_BYTES = 32 << 10;

    private final Permissions permissions;
    private final Execution execution;
    private final State state;
    private long held;
    private long stateBytes;
    private long unsettled;

    ScanAccount(Permissions permissions, Execution execution, State state) {
        this.permissions = permissions;
        this.execution = execution;
        this.state = state;
    }

    /** Returns the account for the reader of one more partition. */
    LongConsumer addPartition() {
        hold(PARTITION_BYTES);
        return this::hold;
    }

    /** @param bytes negative to release */
    void hold(long bytes) {
        execution.reserve(bytes);
        held += bytes;
    }

    void read(long bytes) {
        unsettled += bytes;
        if (unsettled >= SETTLE_BYTES) {
            settle();
        }
    }

    /** Waits while the caller's quota is exceeded. */
    void settle() {
        if (unsettled > 0) {
            long resident = Math.min(state.copyBytes(), RESIDENT_STATE_BYTES);
            hold(resident - stateBytes);
            stateBytes = resident;
            permissions.throttle(Access.Transfer.FETCH, unsettled, execution.cancellation());
            unsettled = 0;
            execution.cancellation().check();
        }
    }

    /** A scan that ends early, as under LIMIT, pays for its records too. */
    @Override
    public void close() {
        hold(-held);
        if (unsettled > 0) {
            permissions.throttle(Access.Transfer.FETCH, unsettled, execution.cancellation());
            unsettled = 0;
        }
    }
}
