/** Writes records to the tables of any database, each batch in one transaction with its offsets. */
package io.millrace.jdbc.sink;
