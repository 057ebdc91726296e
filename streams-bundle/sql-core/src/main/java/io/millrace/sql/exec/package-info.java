/** Runs one-time queries: each operator pulls rows from its inputs, on the caller's thread. */
package io.millrace.sql.exec;
