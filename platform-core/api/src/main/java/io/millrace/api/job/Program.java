package io.millrace.api.job;

import io.millrace.api.log.LocalLogs;
import java.util.Optional;
import java.util.Set;

/** What a job does, as one version of its plugin defines it. Thread-safe. */
public interface Program {

    /** Its steps, stores and topics, as a text for people. */
    String plan();

    /** The same as a drawing, in the language of Mermaid. */
    String drawing();

    /** Topics of others that it reads, as far as they are known before it runs. */
    default Set<String> reads() {
        return Set.of();
    }

    /** Topics that it writes its results to, as far as they are known before it runs. */
    default Set<String> writes() {
        return Set.of();
    }

    /** Its repartition and changelog topics, as far as they are known before it runs. */
    default Set<String> internalTopics() {
        return Set.of();
    }

    /** @return why {@code candidate} cannot go on with the state that this one keeps; empty if it can */
    Optional<String> problem(Program candidate);

    /** What others have to bring before it can run, such as a topic, in one line; empty if all is there. */
    Optional<String> lacks(LocalLogs logs);

    /** Begins one life of it, after an earlier one has ended, by whatever end. */
    ProgramLife start();
}
