package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * A partition's directory whose {@code partition.metadata} is missing or damaged. The journal's entries have topic IDs,
 * so its recovery waits until the cluster metadata names the topic.
 *
 * @param known what the start found out about the log, which later checkpoints no longer tell
 */
record UnidentifiedLog(TopicPartition partition, LogDir dir, PartitionFolder files, LogRecovery.Known known) {

    /** Recovers the log as one of that topic, and adds it to its log directory. Durable on return. */
    SegmentedLog recover(Uuid topicId, LogLoader.Maker maker) {
        SegmentedLog log = null;
        try {
            log = maker.make(dir, files, partition, topicId);
            log.open(known);
            files.writeTopicId(topicId);
            DurableFile.syncFolder(files.path());
            dir.add(List.of(log));
            return log;
        } catch (IOException e) {
            if (log != null) {
                dir.remove(log);
                log.abandon();
            }
            dir.suspect(e);
            throw new KafkaStorageException("cannot recover the log in " + files.path() + ": " + e, e);
        }
    }

    /** Called after the last such log of the log directory is recovered. After a failure, the next start deletes it. */
    void deleteJournal() {
        try {
            dir.dropJournaled();
        } catch (IOException e) {
            dir.suspect(e);
        }
    }
}
