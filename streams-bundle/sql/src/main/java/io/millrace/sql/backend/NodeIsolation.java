package io.millrace.sql.backend;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.sql.platform.Node;
import java.util.Optional;

/** Tells whether this node has lost its lease. It still reads its own logs then, but they may be stale. Thread-safe. */
record NodeIsolation(Node node) {

    /** Does not block. */
    Optional<String> reason() {
        int self = node.find(Broker.class).map(Broker::nodeId).orElse(-1);
        return node.find(Cluster.class)
                .filter(Cluster::isShared)
                .filter(cluster -> cluster.nodes().stream().anyMatch(member -> member.id() == self && !member.live()))
                .map(_ -> "this node cannot reach the metadata quorum; see 'millrace status'");
    }
}
