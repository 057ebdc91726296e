package io.millrace.kernel.status;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.VIEW;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.api.plugin.Delivery;
import io.millrace.api.plugin.PluginChange;
import io.millrace.api.plugin.PluginEvent;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginManager.PluginInfo;
import io.millrace.kernel.archive.PluginArchive;
import io.millrace.kernel.http.Upload;
import io.millrace.kernel.plugin.LivePlugins;
import io.millrace.kernel.plugin.PluginExistsException;
import io.millrace.kernel.plugin.RetiredLoaders;
import io.millrace.kernel.plugin.SharedPlugins;
import io.millrace.kernel.plugin.UnknownPluginException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code /plugins}: GET lists, POST installs the body's file ({@code ?beside=true}: as one more version); {@code /plugins/{name}}: GET, PUT
 * updates from the body's file, DELETE removes; {@code /plugins/{name}/versions/{version}}: GET, DELETE removes that one;
 * {@code /plugins/{name}/history}: GET; {@code /plugins/{name}/rollback}: POST, {@code ?version=}; {@code /plugins/events}: GET;
 * {@code /plugins/leaks}: GET, POST after a garbage collection, {@code ?dump=true} with a heap dump. What is changed here is changed at all nodes of
 * the cluster; {@code detail} tells where not, and why.
 *
 * <p>Nodes ask each other for {@code /plugins/files/{sha256}}: GET, a part of that file, {@code ?from=} a position, and
 * {@code /plugins/{name}/follow}: POST, which returns when the plugin is as on the node that asks.
 *
 * <p>With a file, {@code ?filename=} tells its name, by which a plain Kafka Connect plugin is called, {@code ?sha256=} and {@code ?signature=}
 * what vouches for it, {@code ?tag=} marks the operation's events.
 */
public final class PluginsResource implements Upload {

    private static final RouteTable<PluginsResource> ROUTES = RouteTable.of(routes -> routes
            .on("GET /plugins", VIEW, (self, call, _) -> self.list(call))
            .on("POST /plugins", ADMINISTER, Body.FILE, (self, call, _) -> self.install(call))
            .on("GET /plugins/events", VIEW, (self, call, _) -> self.events(call))
            .on("GET /plugins/leaks", VIEW, (self, _, _) -> json(200, self.leaks.now()))
            .on("POST /plugins/leaks", ADMINISTER, (self, call, _) -> json(200, self.leaks.collected(flag(call, "dump"))))
            .on("GET /plugins/*", VIEW, (self, _, path) -> self.one(path.getFirst()))
            .on("PUT /plugins/*", ADMINISTER, Body.FILE,
                    (self, call, path) -> json(200, self.received(call, delivery -> self.plugins.update(path.getFirst(), delivery))))
            .on("DELETE /plugins/*", ADMINISTER, (self, _, path) -> self.removed(path.getFirst(), null))
            .on("GET /plugins/*/history", VIEW, (self, _, path) -> self.history(path.getFirst()))
            .on("POST /plugins/*/rollback", ADMINISTER,
                    (self, call, path) -> json(200, self.plugins.rollback(path.getFirst(), call.parameter("version").orElse(null))))
            .on("POST /plugins/*/follow", ADMINISTER, (self, call, path) -> self.follow(call, path.getFirst()))
            .on("GET /plugins/files/*", ADMINISTER, (self, call, path) -> self.part(call, path.getFirst()))
            .on("GET /plugins/*/versions/*", VIEW, (self, _, path) -> self.version(path.getFirst(), path.get(1)))
            .on("DELETE /plugins/*/versions/*", ADMINISTER, (self, _, path) -> self.removed(path.getFirst(), path.get(1))));

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long LONGEST_WAIT_MS = 30_000;
    private static final int PART_BYTES = 4 << 20;
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern FILE_NAME = Pattern.compile("[^./\\\\\\p{Cntrl}][^/\\\\\\p{Cntrl}]{0,199}");

    private final LivePlugins plugins;
    private final Path uploads;
    private final long largestFile;
    private final Leaks leaks;

    /**
     * @param uploads folder for files while they are received; what a killed process left there is deleted
     * @param dumps   folder for heap dumps
     */
    public PluginsResource(LivePlugins plugins, RetiredLoaders retired, Path uploads, Path dumps, long largestFile) throws IOException {
        this.plugins = plugins;
        this.leaks = new Leaks(retired, dumps, InstantSource.system());
        this.uploads = uploads;
        this.largestFile = largestFile;
        if (Files.isDirectory(uploads)) {
            try (Stream<Path> left = Files.walk(uploads)) {
                for (Path path : left.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    @Override
    public Set<String> paths() {
        return Set.of("plugins");
    }

    @Override
    public long largestBody() {
        return largestFile;
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return ROUTES.dispatch(this, call);
        } catch (UnknownPluginException e) {
            throw new HttpError(404, e.getMessage());
        } catch (PluginExistsException e) {
            throw new HttpError(409, e.getMessage());
        } catch (PluginException e) {
            throw new HttpError(400, e.getMessage());
        }
    }

    private HttpAnswer list(HttpCall call) throws IOException, PluginException {
        return json(200, plugins.list().stream()
                .filter(plugin -> call.parameter("filename").map(file -> plugin.name().equals(PluginArchive.plainName(file))).orElse(true))
                .filter(plugin -> call.parameter("sha256").map(sum -> plugin.current() && plugins.isFrom(plugin.name(), sum.toLowerCase(Locale.ROOT))).orElse(true))
                .toList());
    }

    private HttpAnswer install(HttpCall call) throws IOException, PluginException {
        return json(201, received(call, flag(call, "beside") ? plugins::installBeside : plugins::install));
    }

    private HttpAnswer one(String name) throws IOException, PluginException {
        return json(200, plugins.list().stream().filter(plugin -> plugin.name().equals(name) && plugin.current()).findFirst()
                .orElseThrow(() -> new HttpError(404, "plugin " + name + " is not installed")));
    }

    private HttpAnswer version(String name, String version) throws IOException, PluginException {
        return json(200, plugins.list().stream().filter(plugin -> plugin.name().equals(name) && plugin.version().equals(version)).findFirst()
                .orElseThrow(() -> new HttpError(404, "plugin " + name + " " + version + " is not installed")));
    }

    private HttpAnswer removed(String name, String version) throws IOException, PluginException {
        List<String> others = plugins.removeEverywhere(name, version);
        return others.isEmpty() ? HttpAnswer.empty(204) : json(200, Map.of("name", name, "detail", String.join("; ", others)));
    }

    private HttpAnswer part(HttpCall call, String sha256) throws IOException, PluginException {
        if (!SHA256.matcher(sha256).matches()) {
            throw new HttpError(404, "no resource at /plugins/files/" + sha256);
        }
        Path file = plugins.content(sha256).orElseThrow(() -> new HttpError(404, "no plugin on this node has the file " + sha256));
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.min(number(call, "from"), Files.size(file)));
            return new HttpAnswer(200, Map.of("Content-Type", "application/octet-stream"), in.readNBytes(PART_BYTES));
        }
    }

    private HttpAnswer follow(HttpCall call, String name) throws PluginException, InterruptedException {
        SharedPlugins shared = plugins.shared();
        if (shared == null) {
            throw new HttpError(503, "this node is still starting; it will synchronize its plugins afterwards");
        }
        shared.sync(name, call.parameter("value").orElse(""));
        return HttpAnswer.empty(204);
    }

    private HttpAnswer history(String name) throws IOException, PluginException {
        List<PluginChange> changes = plugins.history(name);
        if (changes.isEmpty() && plugins.list().stream().noneMatch(plugin -> plugin.name().equals(name))) {
            throw new HttpError(404, "plugin " + name + " was never installed");
        }
        ArrayNode list = JSON.createArrayNode();
        for (PluginChange change : changes) {
            list.addObject().put("version", change.version()).put("kind", change.kind().name()).put("at", change.at().toString())
                    .put("detail", change.detail()).put("kept", change.kept());
        }
        return json(200, list);
    }

    /** Long poll: {@code ?after=} the last sequence known, {@code ?wait=} milliseconds to stay for news. */
    private HttpAnswer events(HttpCall call) throws IOException, InterruptedException {
        long wait = Math.min(number(call, "wait"), LONGEST_WAIT_MS);
        ArrayNode list = JSON.createArrayNode();
        for (PluginEvent event : plugins.events(number(call, "after"), Duration.ofMillis(wait))) {
            list.addObject().put("sequence", event.sequence()).put("at", event.at().toString()).put("tag", event.tag()).put("plugin", event.plugin())
                    .put("version", event.version()).put("step", event.step().name()).put("detail", event.detail()).put("took_ms", event.tookMs());
        }
        return json(200, list);
    }

    private static long number(HttpCall call, String parameter) {
        String text = call.parameter(parameter).orElse("0");
        try {
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new HttpError(400, "parameter " + parameter + "='" + text + "' is not a number");
        }
    }

    private static boolean flag(HttpCall call, String parameter) {
        return call.parameter(parameter).map(Boolean::parseBoolean).orElse(false);
    }

    private interface DeliveryUse {
        PluginInfo apply(Delivery delivery) throws PluginException;
    }

    private PluginInfo received(HttpCall call, DeliveryUse use) throws IOException, PluginException {
        String fileName = call.parameter("filename").orElse("plugin.jar");
        if (!FILE_NAME.matcher(fileName).matches()) {
            throw new HttpError(400, "filename '" + fileName + "' is not a plain file name; send a name of at most 200 characters, without a directory");
        }
        Files.createDirectories(uploads);
        Path folder = Files.createTempDirectory(uploads, "upload");
        Path file = folder.resolve(fileName.replaceAll("[^A-Za-z0-9_.+() -]", "-"));
        try {
            try (InputStream body = call.body()) {
                Files.copy(body, file);
            }
            return use.apply(new Delivery(file, call.parameter("sha256").orElse("").toLowerCase(Locale.ROOT), call.parameter("signature").orElse(""),
                    call.parameter("tag").orElse("")));
        } finally {
            Files.deleteIfExists(file);
            Files.deleteIfExists(folder);
        }
    }

    private static HttpAnswer json(int status, Object value) throws IOException {
        return HttpAnswer.json(status, JSON.writeValueAsBytes(value));
    }
}
