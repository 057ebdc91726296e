package io.millrace.broker.share.state;

import org.apache.kafka.common.Uuid;

/** A partition of a topic, by the topic's id. */
public record PartitionId(Uuid topic, int index) {}
