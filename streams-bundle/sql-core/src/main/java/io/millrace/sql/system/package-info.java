/** The part of {@code pg_catalog} and {@code information_schema} that clients use to list relations and columns. */
package io.millrace.sql.system;
