/** Kafka Streams' own processors as tasks of the platform's engine. No threads or sockets here, but for global tables. */
package io.millrace.hosted.task;
