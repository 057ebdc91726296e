/** Resolves names and types by PostgreSQL's rules, and turns statements into plans and commands. */
package io.millrace.sql.bind;
