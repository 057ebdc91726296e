/** The share coordinator: the durable state of share partitions in {@code __share_group_state}, and its requests. */
package io.millrace.broker.share.state;
