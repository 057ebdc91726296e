/** The tables of a database source: their schema changes, and the compaction of their change events. */
package io.millrace.sql.source;
