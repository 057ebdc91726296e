package io.millrace.remote.group;

import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.api.cluster.StickyAssignor;
import io.millrace.api.cluster.StickyAssignor.Holder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The group leader's side of a rebalance: computes the assignments from the members' metadata. Pure. */
final class GroupLeader {

    private GroupLeader() {}

    /**
     * @param self    the leader's member id
     * @param plan    see {@link StickyAssignor}
     * @param members all members, by member id
     */
    static Assignment.Result assign(String self, Set<Part> plan, Map<String, Member> members) {
        Member leader = members.get(self);
        Map<String, Member> accepted = new TreeMap<>(members);
        Map<String, Assignment> assignments = new HashMap<>();
        members.forEach((name, member) -> {
            if (!member.configs().equals(leader.configs())) {
                accepted.remove(name);
                assignments.put(
                        name,
                        new Assignment(
                                "the other nodes of the group store their connectors in topic " + leader.configs()
                                        + ", but this node uses " + member.configs()
                                        + "; give this node another group.id, or the same config.storage.topic",
                                -1,
                                -1,
                                List.of(),
                                Set.of()));
            }
        });
        Map<String, Integer> ids = assignIds(accepted);
        List<Assignment.Peer> nodes = accepted.keySet().stream()
                .map(name -> new Assignment.Peer(
                        ids.get(name),
                        name,
                        accepted.get(name).http(),
                        accepted.get(name).machine()))
                .sorted(Comparator.comparingInt(Assignment.Peer::id))
                .toList();
        Map<Part, Integer> nodeByPart = new HashMap<>();
        Map<String, Set<Part>> partsByMember = assignParts(plan, accepted);
        accepted.keySet().forEach(name -> {
            Set<Part> assigned = partsByMember.getOrDefault(name, Set.of());
            assigned.forEach(part -> nodeByPart.put(part, ids.get(name)));
            assignments.put(name, new Assignment("", ids.get(name), ids.get(self), nodes, assigned));
        });
        return new Assignment.Result(assignments, nodeByPart);
    }

    private static Map<String, Set<Part>> assignParts(Set<Part> plan, Map<String, Member> members) {
        Map<String, Holder> holders = new HashMap<>();
        members.forEach((name, member) -> holders.put(name, new Holder(member.works(), member.own(), member.ending())));
        return StickyAssignor.assign(plan, holders);
    }

    /** Assigns node ids. A member that already has one keeps it. */
    private static Map<String, Integer> assignIds(Map<String, Member> members) {
        Map<String, Integer> ids = new HashMap<>();
        Set<Integer> taken = new HashSet<>();
        List<String> withoutId = new ArrayList<>();
        members.forEach((name, member) -> {
            if (member.id() >= 0 && taken.add(member.id())) {
                ids.put(name, member.id());
            } else {
                withoutId.add(name);
            }
        });
        int next = 0;
        for (String name : withoutId) {
            while (!taken.add(next)) {
                next++;
            }
            ids.put(name, next);
        }
        return ids;
    }
}
