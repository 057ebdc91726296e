/** The Kafka Connect converter for Avro, with the settings and the type mapping of Confluent's. */
package io.millrace.schemas.connect;
