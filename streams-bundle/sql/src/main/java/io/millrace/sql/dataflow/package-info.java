/** The physical plan of a view: its operators, where rows are shuffled between tasks, and what bounds its state. */
package io.millrace.sql.dataflow;
