/** Reads and writes tables that are kept in compacted topics, on any Kafka cluster. */
package io.millrace.table;
