/** Kafka clients for the node's broker, created on demand. */
package io.millrace.console.client;
