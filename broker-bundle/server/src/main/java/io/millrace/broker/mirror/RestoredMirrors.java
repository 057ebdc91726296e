package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/** A restored mirror topic is an ordinary topic, but no coordinator would ever end its source's open transactions. */
public final class RestoredMirrors {

    private RestoredMirrors() {}

    /** Aborts them. Call at the start of the restored node, while it is alone and has no clients. */
    public static void promote(ClusterMetadata metadata) {
        List<String> topics =
                List.copyOf(metadata.image().values().of(MirrorMarks.RESTORED).keySet());
        for (String topic : topics) {
            for (TopicPartition partition : MirrorChanges.partitions(metadata.image(), topic)) {
                LedPartition led = metadata.led(partition);
                new TargetLog(led.log().local()).abortOpenTransactions(led.leaderEpoch());
                try {
                    led.awaitDurable(led.log().endOffset());
                } catch (InterruptedException e) {
                    throw new InterruptException(e);
                }
            }
        }
        metadata.decide(_ -> topics.stream()
                .map(topic -> new MetadataRecord.ValueSet(MirrorMarks.RESTORED, topic, null))
                .toList());
    }
}
