/** Operators, functions, casts and aggregates with PostgreSQL's results, and the compiler of expressions. */
package io.millrace.sql.function;
