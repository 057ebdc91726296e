package io.millrace.streams.flow;

import java.util.List;

/**
 * The tasks and internal topics of a job.
 *
 * @param tasks  the number of tasks of each sub-topology
 * @param topics the changelog and repartition topics
 */
public record Layout(List<Integer> tasks, List<InternalTopic> topics) {

    public Layout {
        tasks = List.copyOf(tasks);
        topics = List.copyOf(topics);
    }
}
