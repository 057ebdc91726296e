/** Runs stream programs that are written for Kafka Streams on Kafka Streams itself. */
package io.millrace.hosted;
