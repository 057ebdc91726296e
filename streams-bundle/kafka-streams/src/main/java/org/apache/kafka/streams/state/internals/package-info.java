/** Access to the package-private members of Kafka Streams' stores that local checkpoints need. */
package org.apache.kafka.streams.state.internals;
