/** Runs a dataflow as a job of the stream engine. */
package io.millrace.sql.job;
