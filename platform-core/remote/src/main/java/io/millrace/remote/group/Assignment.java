package io.millrace.remote.group;

import io.millrace.api.cluster.SharedWork.Part;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The assignment that the leader sends to a member at the end of a rebalance. The component names are sent as JSON.
 *
 * @param refusal why the member is rejected; empty if it is accepted
 * @param leader  the leader's node id
 * @param nodes   all members
 * @param own     the parts assigned to the member
 */
record Assignment(String refusal, int self, int leader, List<Peer> nodes, Set<Part> own) {

    static final Assignment NONE = new Assignment("", -1, -1, List.of(), Set.of());

    /** @param member the member id */
    record Peer(int id, String member, String http, String machine) {}

    /** @param nodeByPart the node id that each part is assigned to; known only to the leader */
    record Result(Map<String, Assignment> assignments, Map<Part, Integer> nodeByPart) {}
}
