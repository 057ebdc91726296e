/** The lexer and parser that ANTLR generates from {@code Sql.g4}. */
package io.millrace.sql.grammar;
