package io.millrace.streams.flow;

import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramLife;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A program written for another engine, such as Kafka Streams, that Millrace's engine may be able to run. */
public interface FlowProgram extends Program {

    /** The name of Millrace's engine in job settings and plans. */
    String ENGINE = "millrace";

    /** Returns the flow, or empty if the program must run on the engine that it was written for. */
    Optional<Flow> flow();

    /**
     * Returns the flow for one of several shards of the program that run concurrently in this process.
     *
     * @param number the shard number
     */
    default Flow flow(int number) {
        return flow().orElseThrow();
    }

    /**
     * As {@link #start()}.
     *
     * @param maxTransactionMillis the brokers' {@code transaction.max.timeout.ms}; empty if the job may not read it
     */
    default ProgramLife start(OptionalLong maxTransactionMillis) {
        return start();
    }

    /** Returns the job's config with the changes that the program made to it. */
    default Map<String, String> effectiveConfig(Map<String, String> config) {
        return config;
    }

    /** Returns the names of the state stores. */
    default Set<String> stores() {
        return Set.of();
    }

    /**
     * Scans the partitions of one of the {@link #stores} that are running on this node.
     *
     * @throws io.millrace.api.http.HttpError if the query does not fit the store
     */
    default StorePage scan(StoreScan scan, LocalInstance instance) {
        throw new IllegalArgumentException("the program has no store named " + scan.store());
    }

    /** Returns whether the program has local state that cannot be fully restored from topics. */
    default boolean needsLocalState() {
        return false;
    }
}
