/** The storage side of replication: a log's role, its commit tracking, and the batches from its leader. */
package io.millrace.broker.log.follow;
