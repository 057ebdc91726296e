package io.millrace.api.cluster;

/**
 * A node of the cluster.
 *
 * @param id      unique in the cluster
 * @param address {@code host:port} where Kafka clients connect
 * @param live    whether the other nodes receive its heartbeats
 */
public record ClusterNode(int id, String address, boolean live) {}
