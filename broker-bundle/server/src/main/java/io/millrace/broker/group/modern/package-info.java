/**
 * Membership of consumer (KIP-848), share (KIP-932) and streams groups (KIP-1071), decided by Kafka's own
 * {@code GroupCoordinatorShard}. Committed offsets and classic groups are not kept here.
 */
package io.millrace.broker.group.modern;
