/** Delivers changes from the server's socket to Debezium's task immediately, without polling. */
package io.millrace.cdc.stream;
