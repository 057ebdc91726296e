/** What a copy makes of a source table: its name, columns, types, indexes and values in the target. No I/O. */
package io.millrace.cdc.copy.plan;
