/** Executes the statements that create, read and change sources, tables, views and sinks. */
package io.millrace.sql.backend;
