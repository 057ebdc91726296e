package io.millrace.kernel.plugin;

import io.millrace.kernel.plugin.StoredPlugin.Origin;
import java.nio.file.Path;
import java.util.List;

/**
 * The cluster-wide desired state of one plugin. Replicated as JSON, so the component names are fixed.
 *
 * @param removed whether the plugin is removed from all nodes
 * @param current the current version; null if each node uses the version that shipped with it
 * @param beside  additional versions that are installed side by side
 * @param rollout null if all nodes apply this state at once
 */
record SharedPlugin(boolean removed, Build current, List<Build> beside, Rollout rollout) {

    /**
     * A {@linkplain RollingUpdate rolling update} to this state.
     *
     * @param origin   the node that was updated first
     * @param previous the state that all nodes return to if it fails
     */
    record Rollout(String id, int origin, SharedPlugin previous) {}

    SharedPlugin(boolean removed, Build current, List<Build> beside) {
        this(removed, current, beside, null);
    }

    SharedPlugin with(Rollout next) {
        return new SharedPlugin(removed, current, beside, next);
    }

    /**
     * One version.
     *
     * @param source    SHA-256 of the file that was uploaded to the first node
     * @param content   SHA-256 of the file that the other nodes install: the upload if it is signed, otherwise the
     *                  bundle built from it
     * @param file      that file's name, which appears in messages and also names a plain (non-OSGi) plugin
     * @param size      that file's size in bytes
     * @param signature the signature that came with the upload, or empty
     */
    record Build(String version, String source, String content, String file, long size, String signature) {

        static Build of(StoredPlugin plugin, Path content, long size) {
            boolean isUpload = !content.getFileName().toString().equals(plugin.file());
            return new Build(
                    plugin.version(),
                    plugin.source(),
                    isUpload ? plugin.source() : plugin.file().replaceFirst("\\.jar$", ""),
                    isUpload ? content.getFileName().toString() : plugin.name() + "-" + plugin.version() + ".jar",
                    size,
                    plugin.signature());
        }

        /** Whether the stored plugin is this build, on whichever node it was built, from the upload or the bundle. */
        boolean matches(StoredPlugin stored) {
            return stored.version().equals(version)
                    && (stored.source().equals(source)
                            || stored.source().equals(content)
                            || stored.file().equals(content + ".jar"));
        }
    }

    SharedPlugin {
        beside = beside == null ? List.of() : List.copyOf(beside);
    }

    boolean hasCurrent(StoredPlugin stored) {
        return current == null ? stored.origin() == Origin.SHIPPED : current.matches(stored);
    }

    /** Whether a node in the given state is already in sync. */
    boolean matches(DesiredState state, String name) {
        StoredPlugin stored = state.plugins().get(name);
        if (removed || stored == null) {
            return removed && stored == null;
        }
        List<StoredPlugin> others = state.beside().stream()
                .filter(plugin -> plugin.name().equals(name))
                .toList();
        return hasCurrent(stored)
                && others.size() == beside.size()
                && beside.stream().allMatch(build -> others.stream().anyMatch(build::matches));
    }
}
