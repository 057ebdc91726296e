/** Writes, reads and expires the generations of a backup. */
package io.millrace.backup;
