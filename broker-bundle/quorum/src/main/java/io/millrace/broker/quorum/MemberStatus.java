package io.millrace.broker.quorum;

/**
 * A member's replication progress as the leader knows it, for {@code kafka-metadata-quorum describe}.
 *
 * @param lastIndex the index of the last entry that it has on stable storage
 * @param lastContact when it last responded, in epoch milliseconds; -1 if never
 * @param lastCaughtUp when it last had the leader's whole log, in epoch milliseconds; -1 if never
 */
public record MemberStatus(Member member, long lastIndex, long lastContact, long lastCaughtUp) {}
