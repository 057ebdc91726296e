/** Records as people see and type them: where to begin reading, lines that become records, records that become lines. */
package io.millrace.cli.record;
