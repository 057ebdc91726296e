package io.millrace.broker.quorum;

/**
 * How far a member is, as the leader knows it; for {@code kafka-metadata-quorum describe}.
 *
 * @param end      index of the last entry that it has on stable storage
 * @param heard    when it last answered, in milliseconds since 1970; -1 if it did not yet
 * @param caughtUp when it last had all that the leader had, in milliseconds since 1970; -1 if it never had
 */
public record Progress(Member member, long end, long heard, long caughtUp) {
}
