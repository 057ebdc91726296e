package io.millrace.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates a worker's {@code listeners} and {@code admin.listeners} into this node's settings. Pure. */
final class WorkerListeners {

    private static final String ADMIN = "admin.listeners";
    private static final String ADVERTISED = "rest.advertised.listener";
    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^:/\\[\\]]*|\\[[^\\]]*\\]):(\\d+)/?");

    private record Listener(String scheme, String address) {

        String url() {
            return scheme + "://" + address;
        }
    }

    private WorkerListeners() {}

    /**
     * The listener that the worker advertises becomes {@code http.listen}, and the others {@code rest.listeners}.
     *
     * @param settings changed in place
     */
    static void translate(String source, Map<String, String> settings) throws StartFailure {
        if (settings.containsKey(ADMIN)) {
            settings.put(ADMIN, urls(parse(source, ADMIN, settings.get(ADMIN))));
        }
        String advertised = settings.getOrDefault(ADVERTISED, "").strip().toLowerCase(Locale.ROOT);
        settings.remove(ADVERTISED);
        List<Listener> listeners = parse(source, "listeners", settings.getOrDefault("listeners", ""));
        settings.remove("listeners");
        if (listeners.isEmpty() && !advertised.equals("https")) {
            return;
        }
        boolean hasHttp =
                listeners.stream().anyMatch(listener -> listener.scheme().equals("http"));
        String scheme = !advertised.isEmpty() ? advertised : hasHttp ? "http" : "https";
        Listener main = listeners.stream()
                .filter(listener -> listener.scheme().equals(scheme))
                .findFirst()
                .orElseThrow(() -> new StartFailure(source + ": " + ADVERTISED + "=" + advertised
                        + ", but listeners has no such listener; add one, or remove the setting"));
        settings.put("http.listen", main.address());
        if (scheme.equals("https")) {
            settings.put("http.encrypt", "true");
        }
        listeners.remove(main);
        if (!listeners.isEmpty()) {
            settings.put("rest.listeners", urls(listeners));
        }
    }

    private static List<Listener> parse(String source, String key, String value) throws StartFailure {
        List<Listener> listeners = new ArrayList<>();
        for (String url : value.isBlank() ? new String[0] : value.split(",")) {
            Matcher parts = URL.matcher(url.strip());
            if (!parts.matches()) {
                throw new StartFailure(source + ": " + key + " has '" + url.strip()
                        + "', which is not http://HOST:PORT or https://HOST:PORT");
            }
            String host = parts.group(2).isEmpty() ? "0.0.0.0" : parts.group(2);
            listeners.add(new Listener(parts.group(1).toLowerCase(Locale.ROOT), host + ":" + parts.group(3)));
        }
        return listeners;
    }

    private static String urls(List<Listener> listeners) {
        return listeners.stream().map(Listener::url).collect(Collectors.joining(","));
    }
}
