/** Segment files with batches of Kafka's older formats, which are written anew in the one of today. */
package io.millrace.broker.log.format;
