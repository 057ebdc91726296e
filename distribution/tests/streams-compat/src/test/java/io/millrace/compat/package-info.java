/**
 * Runs the tests of Apache Kafka Streams against Millrace's engine and stores. The tests come from Kafka's published
 * test jars. Only their calls that create a task or a store are redirected; their assertions are unchanged.
 */
package io.millrace.compat;
