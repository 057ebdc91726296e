package io.millrace.streams.job;

import io.millrace.streams.shard.Shard;
import java.util.Set;

/** The shards of a job that move to this node once it is ready for them. Thread-safe. */
interface IncomingShards {

    IncomingShards NONE = new IncomingShards() {
        @Override
        public Set<Shard> get() {
            return Set.of();
        }

        @Override
        public void setReady(Set<Shard> shards) {}

        @Override
        public void close() {}
    };

    Set<Shard> get();

    /** Replaces the set of incoming shards that need no further warm-up. */
    void setReady(Set<Shard> shards);

    /** Called when the run has stopped. It then no longer counts for the job's readiness. */
    void close();
}
