package io.millrace.sql.catalog;

/**
 * The client of a session.
 *
 * @param principal such as {@code User:ann}; null on a node that is not secured
 * @param host      the client's address
 */
public record Caller(String principal, String host) {}
