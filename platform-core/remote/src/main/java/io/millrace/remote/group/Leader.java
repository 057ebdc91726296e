package io.millrace.remote.group;

import io.millrace.api.cluster.SharedWork.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The group leader's side of a rebalance: computes the assignments from the members' metadata. Pure. */
final class Leader {

    private Leader() {}

    /**
     * @param self    the leader's member id
     * @param plan    see {@link Sharing}
     * @param members all members, by member id
     */
    static Round.Shared decide(String self, Set<Part> plan, Map<String, Member> members) {
        Member leader = members.get(self);
        Map<String, Member> accepted = new TreeMap<>(members);
        Map<String, Round> rounds = new HashMap<>();
        members.forEach((name, member) -> {
            if (!member.configs().equals(leader.configs())) {
                accepted.remove(name);
                rounds.put(name, new Round("the other nodes of the group store their connectors in topic " + leader.configs() + ", but this node uses "
                        + member.configs() + "; give this node another group.id, or the same config.storage.topic", -1, -1, List.of(), Set.of()));
            }
        });
        Map<String, Integer> ids = ids(accepted);
        List<Round.Peer> nodes = accepted.keySet().stream().map(name -> new Round.Peer(ids.get(name), name, accepted.get(name).http(), accepted.get(name).machine()))
                .sorted(Comparator.comparingInt(Round.Peer::id)).toList();
        Map<Part, Integer> places = new HashMap<>();
        Map<String, Set<Part>> shares = Sharing.of(plan, accepted);
        accepted.keySet().forEach(name -> {
            Set<Part> own = shares.getOrDefault(name, Set.of());
            own.forEach(part -> places.put(part, ids.get(name)));
            rounds.put(name, new Round("", ids.get(name), ids.get(self), nodes, own));
        });
        return new Round.Shared(rounds, places);
    }

    /** Assigns node ids. A member that already has one keeps it. */
    private static Map<String, Integer> ids(Map<String, Member> members) {
        Map<String, Integer> ids = new HashMap<>();
        Set<Integer> taken = new HashSet<>();
        List<String> without = new ArrayList<>();
        members.forEach((name, member) -> {
            if (member.id() >= 0 && taken.add(member.id())) {
                ids.put(name, member.id());
            } else {
                without.add(name);
            }
        });
        int next = 0;
        for (String name : without) {
            while (!taken.add(next)) {
                next++;
            }
            ids.put(name, next);
        }
        return ids;
    }
}
