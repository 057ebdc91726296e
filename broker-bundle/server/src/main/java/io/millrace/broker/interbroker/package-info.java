/** The Kafka protocol between nodes that know each other by certificates: for the node itself, and for clients in its process, which need no certificate. */
package io.millrace.broker.interbroker;
