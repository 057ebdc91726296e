/** Incremental snapshots: rows are read in chunks while changes stream, even if their table is altered meanwhile. */
package io.millrace.cdc.chunk;
