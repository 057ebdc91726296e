package io.millrace.schemas.format;

/**
 * What the messages of a compatibility check call the two schemas.
 *
 * @param reader such as {@code the new schema}
 * @param writer such as {@code version 3}
 */
public record Roles(String reader, String writer) {}
