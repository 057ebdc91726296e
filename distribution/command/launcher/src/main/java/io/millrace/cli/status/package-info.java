/** A node's status as people read it. */
package io.millrace.cli.status;
