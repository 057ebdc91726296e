package io.millrace.broker.log.follow;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Port: the remote tier, from which a follower takes the state before its leader's local log. */
@FunctionalInterface
public interface RemoteStates {

    /**
     * Starts to load the state. Does not block. A failure is delayed, so that the caller may retry at once.
     *
     * @param leaderStart the local log start offset of the leader in that epoch
     * @return the state at that offset, or at a later one if the remote tier has the records in between
     */
    CompletableFuture<LogState> load(Uuid topicId, int partition, int leaderEpoch, long leaderStart);
}
