/** What a node does with its replicas: which of a partition's records are committed where it leads, and how it becomes equal to the leader where it follows. */
package io.millrace.broker.replica;
