/** The format of a backup directory, and how it is written and restored. */
package io.millrace.cli.backup;
