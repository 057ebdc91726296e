/** Copies the partitions of another cluster with their offsets, detects divergence, and promotes them. */
package io.millrace.broker.mirror;
