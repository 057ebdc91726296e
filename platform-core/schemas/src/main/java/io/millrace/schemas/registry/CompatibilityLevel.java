package io.millrace.schemas.registry;

/** Which earlier versions of a subject a new schema must be compatible with, and in which direction. */
public enum CompatibilityLevel {
    NONE,
    BACKWARD,
    BACKWARD_TRANSITIVE,
    FORWARD,
    FORWARD_TRANSITIVE,
    FULL,
    FULL_TRANSITIVE;

    boolean newMustReadOld() {
        return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
    }

    boolean oldMustReadNew() {
        return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
    }

    /** Whether all earlier versions count, and not only the latest. */
    boolean isTransitive() {
        return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
    }
}
