/**
 * Partition replication. Leaders maintain the ISR and the high watermark. Followers truncate by leader epoch and copy
 * the leader's log.
 */
package io.millrace.broker.replica;
