/** The state of a view's task: sorted bytes on the heap or on disk, and bags of rows and timers on top of them. */
package io.millrace.sql.state;
