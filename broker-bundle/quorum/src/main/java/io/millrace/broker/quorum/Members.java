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

    boolean isVoter(Uuid id) {
        return find(id).filter(Member::isVoter).isPresent();
    }

    List<Member> voters() {
        return all.stream().filter(Member::isVoter).toList();
    }

    boolean isMajority(Predicate<Member> agrees) {
        List<Member> voters = voters();
        return voters.stream().filter(agrees).count() > voters.size() / 2;
    }

    /** Returns the highest index that a majority of the voters has reached. */
    long majorityIndex(ToLongFunction<Member> matchIndex) {
        long[] indexes = voters().stream().mapToLong(matchIndex).sorted().toArray();
        return indexes.length == 0 ? 0 : indexes[(indexes.length - 1) / 2];
    }

    /**
     * Returns the next configuration on the way to adding that member, or empty if no step is possible or needed. A new
     * member starts as a learner and replaces any earlier member with the same node id.
     *
     * @param isCaughtUp whether it may become a voter; a lagging voter would enlarge the majority without helping
     */
    Optional<Members> adding(Member requested, boolean isCaughtUp) {
        Optional<Member> existing = find(requested.id());
        if (existing.isEmpty()) {
            return without(requested.node())
                    .map(others -> new Members(Stream.concat(others.all.stream(), Stream.of(requested.withVoter(false)))
                            .toList()));
        }
        Member next = existing.get()
                .withAddress(requested.address())
                .withVoter(existing.get().isVoter() || requested.isVoter() && isCaughtUp);
        return next.equals(existing.get())
                ? Optional.empty()
                : Optional.of(new Members(all.stream()
                        .map(member -> member.id().equals(next.id()) ? next : member)
                        .toList()));
    }

    /** Returns whether the member is present at that address, and is a voter if that is requested. */
    boolean satisfies(Member requested) {
        return find(requested.id())
                .filter(existing ->
                        existing.address().equals(requested.address()) && (existing.isVoter() || !requested.isVoter()))
                .isPresent();
    }

    boolean containsNode(int node) {
        return all.stream().anyMatch(member -> member.node() == node);
    }

    /** Returns the configuration without that node, or empty if no voter would be left. */
    Optional<Members> without(int node) {
        Members others =
                new Members(all.stream().filter(member -> member.node() != node).toList());
        return others.voters().isEmpty() ? Optional.empty() : Optional.of(others);
    }

    boolean isVoterNode(int node) {
        return all.stream().anyMatch(member -> member.node() == node && member.isVoter());
    }

    /** Returns the configuration with that node as a learner, or empty if it is not a voter or is the only one. */
    Optional<Members> demoting(int node) {
        Members next = new Members(all.stream()
                .map(member -> member.withVoter(member.isVoter() && member.node() != node))
                .toList());
        return next.equals(this) || next.voters().isEmpty() ? Optional.empty() : Optional.of(next);
    }

    byte[] encode() {
        return Encoding.bytes(this::write);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(all.size());
        for (Member member : all) {
            Encoding.write(out, member);
        }
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    static Members read(ByteBuffer in) {
        int count = in.getInt();
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(Encoding.readMember(in));
        }
        return new Members(all);
    }
}
