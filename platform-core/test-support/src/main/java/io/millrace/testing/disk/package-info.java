/** A file system in memory that loses unsynced writes when its power fails. */
package io.millrace.testing.disk;
