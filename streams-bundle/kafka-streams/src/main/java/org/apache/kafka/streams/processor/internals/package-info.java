/** What Kafka Streams keeps to the package of its nodes and the platform's engine needs, too. */
package org.apache.kafka.streams.processor.internals;
