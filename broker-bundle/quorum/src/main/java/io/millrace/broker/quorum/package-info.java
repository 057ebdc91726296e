/**
 * One durable order of entries on which a majority of nodes agrees (Raft), for those who have a log of it: the voters, and learners that follow. Knows
 * nothing of what an entry means. {@code Raft} decides and has no thread, clock, socket or file;
 * {@link io.millrace.broker.quorum.Quorum} does what it says.
 */
package io.millrace.broker.quorum;
