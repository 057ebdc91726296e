package io.millrace.kernel.sweep;

import com.fasterxml.jackson.databind.type.TypeFactory;
import java.beans.Introspector;
import java.util.List;

/** The caches of shared libraries, which keep every class that they have seen. */
final class Caches {

    private Caches() {}

    /** Returns no findings, because a plugin is not expected to clear them. */
    static List<String> sweep() {
        TypeFactory.defaultInstance().clearCache();
        if (ModuleLayer.boot().findModule("java.desktop").isPresent()) {
            Introspector.flushCaches();
        }
        RecordMethodCaches.overwrite();
        return List.of();
    }
}
