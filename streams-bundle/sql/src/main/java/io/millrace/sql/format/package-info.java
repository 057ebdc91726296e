/** Rows as Kafka records: JSON, registry formats and change events. */
package io.millrace.sql.format;
