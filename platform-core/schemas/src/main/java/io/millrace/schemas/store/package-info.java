/** Keeps the registry's state in a Kafka topic, so that every node has a copy and any node can write. */
package io.millrace.schemas.store;
