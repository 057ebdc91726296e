package io.millrace.cdc.stream;

import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.util.LoggingContext;
import java.util.Map;

/** Caches the source partition, which all records of a task share. Debezium creates a new map for each record. */
final class SharedPartition extends PostgresPartition {

    private final Map<String, String> source;

    SharedPartition(PostgresPartition original) {
        super(
                original.getSourcePartition().get("server"),
                original.getLoggingContext().get(LoggingContext.DATABASE_NAME));
        source = original.getSourcePartition();
    }

    @Override
    public Map<String, String> getSourcePartition() {
        return source;
    }
}
