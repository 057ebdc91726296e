/**
 * State of Kafka Streams' processors on the heap: store, cache and changelog in one, as bytes behind Kafka Streams' own interfaces. Topics, keys and values
 * of the changelogs are Kafka Streams' own as well.
 */
package io.millrace.hosted.store;
