package io.millrace.schemas.store;

import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import java.util.List;
import java.util.Optional;

/** Bounds the heap that writes can make the registry take. It does not apply to reading the log. */
public record SizeLimit(long maxBytes) {

    public static final String SETTING = "schemas.max.bytes";
    public static final SizeLimit NONE = new SizeLimit(Long.MAX_VALUE);

    private static final double WARNING_SHARE = 0.8;
    private static final String FIX = "delete unused subjects permanently, or raise " + SETTING;

    /** @throws RegistryException if the changes would make the state grow beyond the limit */
    void check(RegistryState state, List<Change> changes) {
        long growth = state.growth(changes);
        if (growth > 0 && growth > maxBytes - state.bytes()) {
            throw new RegistryException(
                    ErrorCode.SCHEMA_TOO_LARGE,
                    "the registry holds " + state.bytes() + " bytes, and " + growth + " more would exceed " + SETTING
                            + "=" + maxBytes + "; " + FIX);
        }
    }

    /** @param hasRejected whether a write was rejected, and none has succeeded since */
    Optional<String> warning(long bytes, boolean hasRejected) {
        if (bytes < maxBytes * WARNING_SHARE && !hasRejected) {
            return Optional.empty();
        }
        return Optional.of("the registry holds " + bytes + " of " + maxBytes + " bytes, and "
                + (hasRejected || bytes >= maxBytes ? "rejects" : "will soon reject") + " new schemas; " + FIX);
    }
}
