/** {@code millrace capture}: the changes of a PostgreSQL database as they happen, on the console. */
package io.millrace.capture;
