/** Input and output of {@code produce} and {@code consume}: start positions, record parsing and formatting. */
package io.millrace.cli.record;
