package io.millrace.broker.replica;

import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.RemoteStates;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A follower's wait for the state with which its log restarts after the remote tier. Never blocks, because one thread
 * replicates all partitions of a leader. Confined to one thread at a time, except for {@link #waitingFor}.
 */
final class Bootstrap {

    private final PartitionId id;
    private final int leaderEpoch;
    private final RemoteStates remote;
    private final Runnable onLoaded;
    /** Null unless the follower waits. */
    private CompletableFuture<LogState> loading;

    private volatile String waitingFor;

    /** @param onLoaded runs on any thread when {@link #poll} is worth calling again */
    Bootstrap(PartitionId id, int leaderEpoch, RemoteStates remote, Runnable onLoaded) {
        this.id = id;
        this.leaderEpoch = leaderEpoch;
        this.remote = remote;
        this.onLoaded = onLoaded;
    }

    /** Returns the state once it is loaded. It may be for an earlier start of the leader; another poll follows then. */
    Optional<LogState> poll(long leaderStart) {
        if (loading == null) {
            load(leaderStart, "");
        } else if (loading.isCompletedExceptionally()) {
            load(leaderStart, ": " + loading.exceptionNow().getMessage());
        } else if (loading.isDone()) {
            LogState state = loading.resultNow();
            cancel();
            return Optional.of(state);
        }
        return Optional.empty();
    }

    private void load(long leaderStart, String lastError) {
        waitingFor = "it waits for the producer state at offset " + leaderStart + " from remote storage" + lastError;
        loading = remote.load(id.topic(), id.index(), leaderEpoch, leaderStart);
        loading.whenComplete((_, _) -> onLoaded.run());
    }

    void cancel() {
        if (loading != null) {
            loading = null;
            waitingFor = null;
        }
    }

    /** Returns what the follower waits for, with the last error; empty if it does not wait. */
    Optional<String> waitingFor() {
        return Optional.ofNullable(waitingFor);
    }
}
