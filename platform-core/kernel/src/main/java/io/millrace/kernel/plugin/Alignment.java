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
final class Alignment {

    private static final String TAG = "cluster";

    private final PluginStore store;
    private final Installation installation;
    private final String name;
    private final SharedPlugin wanted;
    /** The downloaded files of the versions that are not installed here. */
    private final Map<Build, Path> files = new HashMap<>();

    Alignment(PluginStore store, Installation installation, String name, SharedPlugin wanted) {
        this.store = store;
        this.installation = installation;
        this.name = name;
        this.wanted = wanted;
    }

    /** Downloads the missing files without changing any plugin. */
    void prepare(NeighbourFiles source, Path work) throws IOException, InterruptedException {
        if (wanted.current() != null && !isHere(wanted.current())) {
            files.put(wanted.current(), source.get(wanted.current(), work.resolve("current")));
        }
        for (Build build : wanted.beside()) {
            if (!isHere(build)) {
                files.put(build, source.get(build, work.resolve(Integer.toString(files.size()))));
            }
        }
    }

    private boolean isHere(Build build) {
        return store.state().version(name, build.version()).filter(build::is).isPresent();
    }

    void run() throws PluginException {
        StoredPlugin stored = store.state().plugins().get(name);
        if (wanted.removed()) {
            if (stored != null) {
                installation.remove(name);
            }
            return;
        }
        if (wanted.current() == null) {
            takeOwn(stored);
        } else if (stored == null) {
            installation.install(name, delivery(wanted.current()));
        } else if (!wanted.current().is(stored)) {
            installation.update(name, delivery(wanted.current()));
        }
        for (Build build : wanted.beside()) {
            if (!isHere(build)) {
                installation.installBeside(delivery(build));
            }
        }
        for (StoredPlugin other : store.state().beside()) {
            if (other.name().equals(name) && wanted.beside().stream().noneMatch(build -> build.is(other))) {
                installation.removeBeside(name, other.version());
            }
        }
    }

    /** Rolls back to the version that shipped with the distribution. */
    private void takeOwn(StoredPlugin stored) throws PluginException {
        if (stored == null || stored.origin() == Origin.OPERATOR) {
            StoredPlugin own = store.kept(name).stream().filter(plugin -> plugin.origin() == Origin.SHIPPED).findFirst()
                    .orElseThrow(() -> new PluginException("the version that shipped with this node is no longer retained; update the plugin from a file"));
            installation.rollback(name, own.version());
        }
    }

    private Delivery delivery(Build build) {
        Path file = files.get(build);
        // A version that is installed side by side may become the current one.
        return file != null ? new Delivery(file, build.content(), build.signature(), TAG)
                : new Delivery(store.content(store.state().version(name, build.version()).orElseThrow()), "", build.signature(), TAG);
    }
}
