package io.millrace.schemas.registry;

/** One record of the registry's log. A {@code scope} is a subject or a context. */
public sealed interface Change {

    /** A version is registered or soft-deleted. */
    record PutVersion(SubjectVersion version) implements Change {}

    /** A version is deleted permanently. */
    record RemoveVersion(String subject, int version) implements Change {}

    /** @param config null to remove it */
    record PutConfig(String scope, Config config) implements Change {}

    /** @param mode null to remove it */
    record PutMode(String scope, Mode mode) implements Change {}

    /**
     * Keeps a context's highest id, which compaction would otherwise forget after a permanent deletion. It also marks the log
     * as written by Millrace.
     */
    record PutHighestId(String context, int id) implements Change {}

    /** @param json the key as the REST API returns it; null to remove it */
    record PutKey(KeyId id, String json) implements Change {}

    /** Soft-deletes all versions up to the given one. Only other registries write this. */
    record DeleteSubject(String subject, int version) implements Change {}
}
