/** Makes a node one of several: it joins, has the metadata that all agree on, keeps its lease, and controls the others while it leads the quorum. */
package io.millrace.broker.cluster;
