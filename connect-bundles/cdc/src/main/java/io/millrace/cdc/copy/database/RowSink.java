package io.millrace.cdc.copy.database;

import java.sql.SQLException;

/** Receives rows as lines of {@link io.millrace.cdc.copy.plan.CopyText}. */
public interface RowSink {

    void accept(byte[] line) throws SQLException;
}
