/** The demo's stream job: a Kafka Streams topology that sums each customer's orders in event-time windows. */
package io.millrace.orderstats;
