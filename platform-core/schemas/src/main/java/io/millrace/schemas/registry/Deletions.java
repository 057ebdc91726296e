package io.millrace.schemas.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes versions in two steps. A soft deletion hides a version from its subject, and records that use it remain
 * readable. A permanent deletion must follow a soft one. Every method throws a {@link RegistryException} to reject its
 * request.
 */
public final class Deletions {

    private Deletions() {}

    /** @return the numbers of the deleted versions */
    public static Decision<List<Integer>> deleteSubject(RegistryState state, String subject, boolean permanent) {
        List<SubjectVersion> all = state.requireVersions(subject, true);
        List<SubjectVersion> live = state.versions(subject, false);
        if (permanent && !live.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.SUBJECT_NOT_SOFT_DELETED,
                    "subject " + subject + " must be soft-deleted before it is deleted permanently");
        }
        if (!permanent && live.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.SUBJECT_SOFT_DELETED,
                    "subject " + subject + " is already soft-deleted; set permanent=true to delete it permanently");
        }
        List<SubjectVersion> deleted = permanent ? all : live;
        List<Change> changes = delete(state, subject, deleted, permanent);
        state.ownConfig(subject).ifPresent(_ -> changes.add(new Change.PutConfig(subject, null)));
        state.ownMode(subject).ifPresent(_ -> changes.add(new Change.PutMode(subject, null)));
        return new Decision<>(deleted.stream().map(SubjectVersion::version).toList(), changes);
    }

    /**
     * @param number a version number or {@link RegistryState#LATEST}
     * @return the number of the deleted version
     */
    public static Decision<Integer> deleteVersion(RegistryState state, String subject, int number, boolean permanent) {
        SubjectVersion version = state.requireVersion(subject, number, permanent || number != RegistryState.LATEST);
        String name = "version " + version.version() + " of subject " + subject;
        if (permanent && !version.deleted()) {
            throw new RegistryException(
                    ErrorCode.VERSION_NOT_SOFT_DELETED,
                    name + " must be soft-deleted before it is deleted permanently");
        }
        if (!permanent && version.deleted()) {
            throw new RegistryException(
                    ErrorCode.VERSION_SOFT_DELETED,
                    name + " is already soft-deleted; set permanent=true to delete it permanently");
        }
        return new Decision<>(version.version(), delete(state, subject, List.of(version), permanent));
    }

    private static List<Change> delete(
            RegistryState state, String subject, List<SubjectVersion> versions, boolean permanent) {
        state.requireWritable(subject);
        Set<Integer> numbers = versions.stream().map(SubjectVersion::version).collect(Collectors.toSet());
        // A soft-deleted schema is still served by id, so it needs its references until it is deleted permanently.
        List<Integer> referrers = state.referrers(subject, numbers).stream()
                .filter(referrer -> (permanent || !referrer.deleted()) && !versions.contains(referrer))
                .map(SubjectVersion::id)
                .distinct()
                .toList();
        if (!referrers.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.STILL_REFERENCED,
                    "subject " + subject + " is referenced by the schemas with the ids " + referrers + "; delete those "
                            + (permanent ? "permanently " : "") + "first");
        }
        List<Change> changes = new ArrayList<>();
        for (SubjectVersion version : versions) {
            changes.add(
                    permanent
                            ? new Change.RemoveVersion(subject, version.version())
                            : new Change.PutVersion(version.softDeleted()));
        }
        return changes;
    }
}
