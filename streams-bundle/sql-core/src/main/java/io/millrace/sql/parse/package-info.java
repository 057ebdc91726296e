/** Turns SQL text into statements, within limits on size and nesting. */
package io.millrace.sql.parse;
