/** Runs Apache Kafka's tests of consumer, share and streams groups against nodes in other processes. */
package io.millrace.groups;
