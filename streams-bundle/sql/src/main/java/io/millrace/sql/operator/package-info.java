/** Operators that turn changes of their inputs into changes of their result. No threads, clocks or sockets. */
package io.millrace.sql.operator;
