package io.millrace.broker.quorum;

import java.util.List;
import java.util.OptionalInt;

/** An immutable view of the quorum for other threads. */
record View(OptionalInt leader, long term, boolean leading, List<Member> members, List<Progress> progress) {

    static final View NOTHING = new View(OptionalInt.empty(), 0, false, List.of(), List.of());
}
