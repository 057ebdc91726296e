/** Locks a backup directory, and writes a data directory from a backup. */
package io.millrace.cli.backup;
