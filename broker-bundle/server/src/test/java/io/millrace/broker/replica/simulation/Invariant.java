package io.millrace.broker.replica.simulation;

/** A condition that must hold after every event. */
interface Invariant {

    /**
     * Called with each partition that an event may have changed.
     *
     * @throws Violation if it does not hold
     */
    void check(SimulatedCluster cluster, int partition);
}
