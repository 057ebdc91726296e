package io.millrace.broker.quorum;

import java.util.List;
import java.util.OptionalInt;

/** An immutable view of the quorum for other threads. */
record View(OptionalInt leader, long term, boolean isLeader, List<Member> members, List<MemberStatus> progress) {

    static final View EMPTY = new View(OptionalInt.empty(), 0, false, List.of(), List.of());
}
