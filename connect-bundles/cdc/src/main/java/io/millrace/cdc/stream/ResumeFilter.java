package io.millrace.cdc.stream;

import io.debezium.DebeziumException;
import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.WalPositionLocator;
import java.util.HashSet;
import java.util.Set;

/**
 * Debezium reads the WAL twice to resume, and fails if the second pass skips a message that the first did not decode. The
 * first pass does not decode the TRUNCATE of a table that is not captured, such as one that has since been renamed.
 */
final class ResumeFilter extends WalPositionLocator {

    private final WalPositionLocator locator;
    private final Set<Lsn> received = new HashSet<>();
    private boolean searching;

    ResumeFilter(WalPositionLocator locator) {
        this.locator = locator;
        this.searching = locator.searchingEnabled();
    }

    /** Returns the filter for the next stream. */
    ResumeFilter next(WalPositionLocator position) {
        searching = false;
        return position.equals(locator) ? this : new ResumeFilter(position);
    }

    @Override
    public boolean skipProcessedLogicalMessage(Lsn lsn) {
        return locator.skipProcessedLogicalMessage(lsn);
    }

    @Override
    public boolean skipMessage(Lsn lsn, boolean isRowChange) {
        if (searching) {
            received.add(lsn);
        }
        try {
            boolean skip = locator.skipMessage(lsn, isRowChange);
            if (!skip && !searching && !received.isEmpty()) {
                received.clear();
            }
            return skip;
        } catch (DebeziumException e) {
            if (!received.contains(lsn)) {
                throw e;
            }
            return true;
        }
    }
}
