package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import java.lang.management.PlatformLoggingMXBean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * {@code /admin/loggers}: what is logged, seen and changed while the platform runs (KIP-495, KIP-976). A change lasts until the platform stops. With
 * the scope {@code cluster} it applies to all nodes that are running. Thread-safe.
 */
final class LoggersRest {

    private static final String ROOT = "root";
    /** The kind of the shared values with which a node asks the others for a level: {@code LEVEL TIME}, by logger. */
    private static final String REQUESTS = "log-level-request";

    private final Supplier<PlatformLoggingMXBean> levels;
    private final Map<String, Long> changed = new ConcurrentHashMap<>();
    private final Cluster cluster;
    /** The requests that were seen last; null before the node shares values. Guarded by this object's lock. */
    private Map<String, byte[]> requests;

    /** @param levels null if the platform logs with something else */
    LoggersRest(Supplier<PlatformLoggingMXBean> levels, Cluster cluster) {
        this.levels = levels;
        this.cluster = cluster;
        this.requests = cluster.isShared() ? cluster.values(REQUESTS) : null;
    }

    /** Sets the levels that were requested for all nodes since the last call. */
    synchronized void applyClusterChanges() {
        Map<String, byte[]> previous = requests;
        requests = cluster.isShared() ? cluster.values(REQUESTS) : null;
        if (previous != null && requests != null && levels.get() != null) {
            requests.forEach((name, request) -> {
                if (!Arrays.equals(request, previous.get(name))) {
                    setWithDescendants(name, new String(request, StandardCharsets.UTF_8).split(" ")[0]);
                }
            });
        }
    }

    static void declare(RouteTable.Builder<LoggersRest> routes) {
        routes.on("GET /admin/loggers", VIEW_CONFIGS, (self, _, _) -> self.all())
                .on("GET /admin/loggers/*", VIEW_CONFIGS, (self, _, path) -> self.one(path.getFirst()))
                .on("PUT /admin/loggers/*", OPERATE, Body.JSON, LoggersRest::set);
    }

    private PlatformLoggingMXBean levels() {
        PlatformLoggingMXBean bean = levels.get();
        if (bean == null) {
            throw new HttpError(501, "log levels cannot be read or changed: the platform is not using its bundled Logback; start it with bin/millrace");
        }
        return bean;
    }

    private HttpAnswer all() {
        Map<String, Object> all = new TreeMap<>();
        PlatformLoggingMXBean bean = levels();
        for (String name : bean.getLoggerNames()) {
            all.put(shown(name), described(shown(name), bean.getLoggerLevel(name)));
        }
        return Json.answer(200, all);
    }

    private HttpAnswer one(String name) {
        String level = levels().getLoggerLevel(own(name));
        if (level == null) {
            throw new HttpError(404, "Logger " + name + " not found.");
        }
        return Json.answer(200, described(name, level));
    }

    private HttpAnswer set(HttpCall call, List<String> path) throws Exception {
        JsonNode wanted = Json.body(call.body()).get("level");
        if (wanted == null || wanted.isNull()) {
            throw new HttpError(400, "Desired 'level' parameter was not specified in request.");
        }
        // Logback has no level above ERROR that still logs.
        String level = wanted.asText().toUpperCase(Locale.ROOT).equals("FATAL") ? "ERROR" : wanted.asText().toUpperCase(Locale.ROOT);
        String name = path.getFirst();
        List<String> set;
        try {
            set = setWithDescendants(name, level);
        } catch (IllegalArgumentException e) {
            throw new HttpError(404, "invalid log level '" + wanted.asText() + "'.");
        }
        if (!call.parameter("scope").orElse("worker").equalsIgnoreCase("cluster")) {
            return Json.answer(200, new TreeSet<>(set));
        }
        if (cluster.isShared()) {
            cluster.put(REQUESTS, name, (level + " " + System.currentTimeMillis()).getBytes(StandardCharsets.UTF_8));
        }
        return HttpAnswer.empty(204);
    }

    /** @return the loggers that have changed */
    private List<String> setWithDescendants(String name, String level) {
        List<String> set = new ArrayList<>();
        // The logger itself first: it may not be there yet.
        change(name, level, set);
        for (String other : new TreeSet<>(levels().getLoggerNames())) {
            if (name.equals(ROOT) || shown(other).startsWith(name + ".")) {
                change(shown(other), level, set);
            }
        }
        return set;
    }

    private synchronized void change(String name, String level, List<String> set) {
        PlatformLoggingMXBean bean = levels();
        if (!level.equals(bean.getLoggerLevel(own(name)))) {
            bean.setLoggerLevel(own(name), level);
            changed.put(name, System.currentTimeMillis());
            set.add(name);
        }
    }

    private Map<String, Object> described(String name, String level) {
        return Json.object("level", level, "last_modified", changed.get(name));
    }

    private static String own(String name) {
        return name.equals(ROOT) ? org.slf4j.Logger.ROOT_LOGGER_NAME : name;
    }

    private static String shown(String name) {
        return name.equals(org.slf4j.Logger.ROOT_LOGGER_NAME) ? ROOT : name;
    }
}
