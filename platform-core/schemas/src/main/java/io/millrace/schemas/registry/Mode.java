package io.millrace.schemas.registry;

/** Which writes the registry or a subject accepts. */
public enum Mode {
    READWRITE,
    READONLY,
    /** As the global mode, it also applies to subjects that have a mode of their own. */
    READONLY_OVERRIDE,
    /** Schemas are registered with their ids and versions, and without a compatibility check. */
    IMPORT
}
