package io.millrace.kernel.plugin;

import io.millrace.api.plugin.Delivery;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.plugin.SharedPlugin.Build;
import io.millrace.kernel.plugin.StoredPlugin.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reconciles one local plugin with its cluster-wide desired state, using the same operations as an operator. */
final class PluginReconciler {

    private static final String TAG = "cluster";

    private final PluginStore store;
    private final Installation installation;
    private final String name;
    private final SharedPlugin desired;
    /** The downloaded files of the versions that are not installed here. */
    private final Map<Build, Path> files = new HashMap<>();

    PluginReconciler(PluginStore store, Installation installation, String name, SharedPlugin desired) {
        this.store = store;
        this.installation = installation;
        this.name = name;
        this.desired = desired;
    }

    /** Downloads the missing files without changing any plugin. */
    void prepare(PluginFileFetcher source, Path workDirectory) throws IOException, InterruptedException {
        if (desired.current() != null && !isInstalled(desired.current())) {
            files.put(desired.current(), source.get(desired.current(), workDirectory.resolve("current")));
        }
        for (Build build : desired.beside()) {
            if (!isInstalled(build)) {
                files.put(build, source.get(build, workDirectory.resolve(Integer.toString(files.size()))));
            }
        }
    }

    private boolean isInstalled(Build build) {
        return store.state()
                .version(name, build.version())
                .filter(build::matches)
                .isPresent();
    }

    void run() throws PluginException {
        StoredPlugin stored = store.state().plugins().get(name);
        if (desired.removed()) {
            if (stored != null) {
                installation.remove(name);
            }
            return;
        }
        if (desired.current() == null) {
            restoreShipped(stored);
        } else if (stored == null) {
            installation.install(name, delivery(desired.current()));
        } else if (!desired.current().matches(stored)) {
            installation.update(name, delivery(desired.current()));
        }
        for (Build build : desired.beside()) {
            if (!isInstalled(build)) {
                installation.installBeside(delivery(build));
            }
        }
        for (StoredPlugin other : store.state().beside()) {
            if (other.name().equals(name) && desired.beside().stream().noneMatch(build -> build.matches(other))) {
                installation.removeBeside(name, other.version());
            }
        }
    }

    /** Rolls back to the version that shipped with the distribution. */
    private void restoreShipped(StoredPlugin stored) throws PluginException {
        if (stored == null || stored.origin() == Origin.OPERATOR) {
            StoredPlugin shipped = store.kept(name).stream()
                    .filter(plugin -> plugin.origin() == Origin.SHIPPED)
                    .findFirst()
                    .orElseThrow(() -> new PluginException(
                            "the version that shipped with this node is no longer retained; update the plugin"
                                    + " from a file"));
            installation.rollback(name, shipped.version());
        }
    }

    private Delivery delivery(Build build) {
        Path file = files.get(build);
        // A version that is installed side by side may become the current one.
        return file != null
                ? new Delivery(file, build.content(), build.signature(), TAG)
                : new Delivery(
                        store.content(
                                store.state().version(name, build.version()).orElseThrow()),
                        "",
                        build.signature(),
                        TAG);
    }
}
