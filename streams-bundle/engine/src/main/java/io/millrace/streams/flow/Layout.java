package io.millrace.streams.flow;

import java.util.List;

/**
 * How a job is spread over partitions.
 *
 * @param tasks  how many each part has
 * @param topics of the job's own, those that hold its state and those between its parts
 */
public record Layout(List<Integer> tasks, List<InternalTopic> topics) {

    public Layout {
        tasks = List.copyOf(tasks);
        topics = List.copyOf(topics);
    }
}
