/** Reads the external cluster's partitions as a client of their leaders. */
package io.millrace.remote.log;
