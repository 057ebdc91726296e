/**
 * The Kafka protocol between nodes that authenticate each other with certificates. It serves the node itself and its
 * in-process clients, which need no certificate.
 */
package io.millrace.broker.interbroker;
