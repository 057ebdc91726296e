/** The databases that sources read and sinks write. */
package io.millrace.sql.database;
