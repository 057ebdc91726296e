/** Statements as they are written, before names and types are resolved. */
package io.millrace.sql.ast;
