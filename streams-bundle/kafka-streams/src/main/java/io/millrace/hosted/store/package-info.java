/**
 * State stores on the heap for Kafka Streams processors. Each class combines the bytes store, the record cache and the
 * changelog writer behind Kafka Streams' interfaces. Changelog topics and their formats are those of Kafka Streams.
 */
package io.millrace.hosted.store;
