package io.millrace.streams.flow;

import java.util.Set;

/**
 * A part of a job that runs in one task per partition of its inputs.
 *
 * @param sources    the topics that it reads, those that the job itself writes included
 * @param changelogs the topics of the job's own that hold its state
 * @param written    the repartition topics that it writes
 */
public record Part(Set<String> sources, Set<String> changelogs, Set<String> written) {

    public Part {
        sources = Set.copyOf(sources);
        changelogs = Set.copyOf(changelogs);
        written = Set.copyOf(written);
    }
}
