package io.millrace.schemas.registry;

/** Which writes the registry or a subject accepts. */
public enum Mode {
    READWRITE,
    READONLY,
    /** Also applies to the subjects and contexts below its scope that have a mode of their own. */
    READONLY_OVERRIDE,
    /** Schemas are registered with their ids and versions, and without a compatibility check. */
    IMPORT
}
