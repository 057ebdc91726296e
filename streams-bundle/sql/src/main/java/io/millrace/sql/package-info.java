/** The SQL bundle's activator. */
package io.millrace.sql;
