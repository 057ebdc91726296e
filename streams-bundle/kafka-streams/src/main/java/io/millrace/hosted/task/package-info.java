/** Runs Kafka Streams processors as tasks of Millrace's engine. Only global tables use a thread or a socket. */
package io.millrace.hosted.task;
