package io.millrace.streams.job;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Task;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The changelogs of tasks that have fenced their previous owner and are going to run.
 *
 * @param positions the committed input offsets. A source topic that serves as a changelog is restored up to them.
 */
record ActiveChangelogs(Map<TopicPartition, Long> positions, Transactions transactions)
        implements LocalState.Changelogs {

    /** Includes the previous owner's last transaction, whose marker may still be under way. */
    @Override
    public long end(TopicPartition changelog, LogReader reader) {
        return Math.min(
                positions.getOrDefault(changelog, Long.MAX_VALUE), reader.endOffset(Isolation.READ_UNCOMMITTED));
    }

    @Override
    public ChangelogProgress track(Task task, TopicPartition changelog, long offset) {
        for (InputPartition input : task.inputs()) {
            if (input.topic().equals(changelog.topic())) {
                return new ChangelogProgress.OfSource(input, offset);
            }
        }
        return transactions.track(changelog, offset);
    }
}
