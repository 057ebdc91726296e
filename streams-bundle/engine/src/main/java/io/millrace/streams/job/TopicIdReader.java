package io.millrace.streams.job;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads only the topic with the given ID. A plain reader follows the topic's name, and would return the records of a
 * recreated topic at the offsets of the deleted one.
 */
record TopicIdReader(LogReader reader, String topic, String topicId, Function<String, Optional<String>> currentIds)
        implements LogReader {

    @Override
    public long startOffset() {
        long offset = reader.startOffset();
        requireSameTopic();
        return offset;
    }

    @Override
    public long endOffset(Isolation isolation) {
        return reader.endOffset(isolation);
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        LogSlice slice = reader.read(offset, maxBytes, isolation);
        requireSameTopic();
        return slice;
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        return reader.awaitBeyond(offset, isolation, timeout);
    }

    /** Follows the read, which never fetches from a topic that is newer than this node's metadata. */
    private void requireSameTopic() {
        if (currentIds.apply(topic).filter(topicId::equals).isEmpty()) {
            throw new IllegalStateException("topic " + topic + " was deleted");
        }
    }
}
