package io.millrace.broker.replica.simulation;

import java.util.List;

/**
 * The logs, replicas and clients of a simulated cluster. {@link RealLogs} runs the product's storage. {@link ModelLogs}
 * is many times faster, and lets a {@link Defect} be injected into replication.
 */
interface DataPlane {

    NodeStorage storage(Machine machine);

    void startClients();

    void stopClients();

    List<Invariant> invariants();

    /** Whether the partition's replicas, which are all running and in the ISR, have caught up with its leader. */
    boolean isConverged(int partition);

    /** @throws Violation if the converged replicas are wrong */
    default void checkFinalState() {}
}
