package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.api.plugin.Delivery;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginManager;
import io.millrace.api.plugin.PluginScope;
import io.millrace.caller.Json;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Installs and updates plugins from a Maven repository, using the Maven settings of the node's OS user. */
final class MavenPlugins {

    private static final String RESOLVER = "io.millrace.maven.MavenFiles";
    private static final Pattern COORDINATES = Pattern.compile("(?:mvn:)?([\\w.-]+(?::[\\w.+-]+){2,3}(?:@[\\w.]+)?)");

    private final BundleContext context;
    private final Path library;
    private final Path workDirectory;

    /** @param library the directory of the resolver and its dependencies, which are loaded only during a call */
    MavenPlugins(BundleContext context, Path library, Path workDirectory) {
        this.context = context;
        this.library = library;
        this.workDirectory = workDirectory;
    }

    /** @param request has {@code coordinates}, and {@code name} to update an existing plugin */
    ObjectNode install(ObjectNode request) throws IOException {
        String text = Json.text(request, "coordinates").strip();
        var coordinates = COORDINATES.matcher(text);
        if (!coordinates.matches()) {
            throw new HttpError(
                    422, "'" + text + "' is not GROUP:ARTIFACT:VERSION, such as org.apache.kafka:connect-file:4.3.1");
        }
        ServiceReference<PluginManager> reference = context.getServiceReference(PluginManager.class);
        if (reference == null) {
            throw new HttpError(503, "the plugin manager is starting or stopping; try again in a moment");
        }
        PluginManager manager = context.getService(reference);
        Files.createDirectories(workDirectory);
        Path directory = Files.createTempDirectory(workDirectory, "maven");
        try {
            Path plugin = fetch(coordinates.group(1), directory);
            PluginManager.PluginInfo installed = request.hasNonNull("name")
                    ? manager.update(Json.text(request, "name"), Delivery.of(plugin))
                    : manager.install(Delivery.of(plugin));
            return Json.object()
                    .put("name", installed.name())
                    .put("version", installed.version())
                    .put("state", installed.state().name())
                    .put("detail", installed.detail());
        } catch (PluginException e) {
            throw new HttpError(400, e.getMessage());
        } finally {
            delete(directory);
        }
    }

    /** @return the artifact's file, or a directory with the artifact and its dependencies */
    private Path fetch(String coordinates, Path directory) throws IOException {
        List<Path> files;
        try (URLClassLoader loader = new URLClassLoader(jars(), ClassLoader.getPlatformClassLoader());
                var _ = PluginScope.of(loader)) {
            @SuppressWarnings("unchecked")
            var resolver = (BiFunction<String, Consumer<String>, List<Path>>)
                    loader.loadClass(RESOLVER).getConstructor().newInstance();
            files = resolver.apply(coordinates, _ -> {});
        } catch (IllegalArgumentException e) {
            throw new HttpError(400, e.getMessage());
        } catch (ReflectiveOperationException e) {
            throw new IOException(RESOLVER + " cannot be loaded: " + e + "; unpack the distribution again", e);
        }
        if (files.size() == 1) {
            return files.getFirst();
        }
        Path plugin = Files.createDirectory(
                directory.resolve(files.getFirst().getFileName().toString().replaceFirst("\\.jar$", "")));
        for (Path file : files) {
            Files.copy(file, plugin.resolve(file.getFileName()));
        }
        return plugin;
    }

    private URL[] jars() throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(library)) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return jars.toArray(URL[]::new);
    }

    private static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> tree = Files.walk(directory)) {
            all = tree.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.deleteIfExists(path);
        }
    }
}
