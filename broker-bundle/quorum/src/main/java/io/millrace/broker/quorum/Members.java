package io.millrace.broker.quorum;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The Raft configuration: the voters and learners. Successive configurations differ by at most one voter, so their
 * majorities always overlap.
 */
record Members(List<Member> all) {

    static final Members NONE = new Members(List.of());

    Members {
        all = List.copyOf(all);
    }

    Optional<Member> find(Uuid id) {
        return all.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    boolean votes(Uuid id) {
        return find(id).filter(Member::votes).isPresent();
    }

    List<Member> voters() {
        return all.stream().filter(Member::votes).toList();
    }

    boolean isMajority(Predicate<Member> agrees) {
        List<Member> voters = voters();
        return voters.stream().filter(agrees).count() > voters.size() / 2;
    }

    /** Returns the highest index that a majority of the voters has reached. */
    long agreed(ToLongFunction<Member> end) {
        long[] ends = voters().stream().mapToLong(end).sorted().toArray();
        return ends.length == 0 ? 0 : ends[(ends.length - 1) / 2];
    }

    /**
     * Returns the next configuration on the way to adding that member, or empty if no step is possible or needed. A new
     * member starts as a learner and replaces any earlier member with the same node id.
     *
     * @param isCaughtUp whether it may become a voter; a lagging voter would enlarge the majority without helping
     */
    Optional<Members> admitting(Member wished, boolean isCaughtUp) {
        Optional<Member> there = find(wished.id());
        if (there.isEmpty()) {
            return without(wished.node()).map(others -> new Members(Stream.concat(others.all.stream(), Stream.of(wished.voting(false))).toList()));
        }
        Member next = there.get().at(wished.address()).voting(there.get().votes() || wished.votes() && isCaughtUp);
        return next.equals(there.get()) ? Optional.empty()
                : Optional.of(new Members(all.stream().map(member -> member.id().equals(next.id()) ? next : member).toList()));
    }

    /** Returns whether the member is present at that address, and is a voter if that is requested. */
    boolean have(Member wished) {
        return find(wished.id()).filter(there -> there.address().equals(wished.address()) && (there.votes() || !wished.votes())).isPresent();
    }

    boolean haveNode(int node) {
        return all.stream().anyMatch(member -> member.node() == node);
    }

    /** Returns the configuration without that node, or empty if no voter would be left. */
    Optional<Members> without(int node) {
        Members others = new Members(all.stream().filter(member -> member.node() != node).toList());
        return others.voters().isEmpty() ? Optional.empty() : Optional.of(others);
    }

    boolean nodeVotes(int node) {
        return all.stream().anyMatch(member -> member.node() == node && member.votes());
    }

    /** Returns the configuration with that node as a learner, or empty if it is not a voter or is the only one. */
    Optional<Members> demoting(int node) {
        Members next = new Members(all.stream().map(member -> member.voting(member.votes() && member.node() != node)).toList());
        return next.equals(this) || next.voters().isEmpty() ? Optional.empty() : Optional.of(next);
    }

    byte[] encoded() {
        return Encoding.bytes(this::write);
    }

    void write(DataOutputStream to) throws IOException {
        to.writeInt(all.size());
        for (Member member : all) {
            Encoding.write(to, member);
        }
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    static Members read(ByteBuffer from) {
        int count = from.getInt();
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(Encoding.member(from));
        }
        return new Members(all);
    }
}
