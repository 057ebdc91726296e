package io.millrace.streams.flow;

import java.util.Set;

/**
 * A sub-topology. It runs as one task per partition of its source topics.
 *
 * @param sources    the topics that it reads, including repartition topics
 * @param changelogs the changelog topics of its stores
 * @param written    the repartition topics that it writes
 */
public record Part(Set<String> sources, Set<String> changelogs, Set<String> written) {

    public Part {
        sources = Set.copyOf(sources);
        changelogs = Set.copyOf(changelogs);
        written = Set.copyOf(written);
    }
}
