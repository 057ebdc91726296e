/** Access to the package-private members of Kafka Streams that Millrace's engine needs. */
package org.apache.kafka.streams.processor.internals;
