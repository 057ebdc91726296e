/** The PostgreSQL databases that sources read and sinks write. */
package io.millrace.sql.postgres;
