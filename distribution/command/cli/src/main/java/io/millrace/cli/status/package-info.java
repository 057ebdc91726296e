/** Formats a node's status for the terminal. */
package io.millrace.cli.status;
