package io.millrace.benchmarks;

/** A system that runs one Nexmark query at a time, from topics of JSON events to a topic of JSON rows, exactly once. */
interface NexmarkEngine {

    ProcessHandle process();

    /** Reads the topics {@code NAME_person}, {@code NAME_auction} and {@code NAME_bid}, and creates the topic {@code NAME}. */
    void start(NexmarkQuery query, String name) throws Exception;

    /** Returns once the state and the results of all committed events are durable. */
    void commit() throws Exception;

    /** Ends the query, and deletes the topic of its results. */
    void stop() throws Exception;
}
