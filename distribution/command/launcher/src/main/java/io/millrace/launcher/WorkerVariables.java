package io.millrace.launcher;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces {@code ${PROVIDER:PATH:KEY}} in a worker's settings (KIP-421). Kafka's own code and providers do the work,
 * in a class loader that exists only for this step, because the settings are needed before any bundle starts.
 */
final class WorkerVariables {

    private static final String PROVIDERS = "config.providers";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}:]*):[^}]*}");
    private static final String PROVIDER_PACKAGE = "org.apache.kafka.common.config.provider.";
    /** The providers that need no class setting. */
    private static final Map<String, String> BUILT_IN = Map.of(
            "file",
            PROVIDER_PACKAGE + "FileConfigProvider",
            "env",
            PROVIDER_PACKAGE + "EnvVarConfigProvider",
            "dir",
            PROVIDER_PACKAGE + "DirectoryConfigProvider",
            "directory",
            PROVIDER_PACKAGE + "DirectoryConfigProvider");

    private final String source;
    private final Map<String, String> settings;
    private final WorkerClassPath classes;

    WorkerVariables(String source, Map<String, String> settings, WorkerClassPath classes) {
        this.source = source;
        this.settings = settings;
        this.classes = classes;
    }

    /** @throws StartFailure naming a variable that has no value */
    Map<String, String> resolveAll() throws StartFailure {
        List<String> listed = Stream.of(settings.getOrDefault(PROVIDERS, "").split(","))
                .map(String::strip)
                .toList();
        Set<String> used = new TreeSet<>();
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            for (MatchResult variable : variables(setting)) {
                String provider = variable.group(1);
                if (listed.contains(provider)) {
                    used.add(provider);
                } else if ((BUILT_IN.containsKey(provider) || settings.containsKey(classKey(provider)))
                        && !hasOwnProviders(setting.getKey())) {
                    throw new StartFailure(source + ": " + setting.getKey() + " has the variable " + variable.group()
                            + ", but " + PROVIDERS + " does not list " + provider + "; add it");
                }
            }
        }
        Map<String, String> resolved = new TreeMap<>(settings);
        for (String provider : used) {
            resolved.putAll(resolve(provider, resolved));
        }
        return resolved;
    }

    private static List<MatchResult> variables(Map.Entry<String, String> setting) {
        return setting.getKey().startsWith(PROVIDERS)
                ? List.of()
                : VARIABLE.matcher(setting.getValue()).results().toList();
    }

    /** Whether the setting is for a client or converter that resolves variables itself. */
    private boolean hasOwnProviders(String key) {
        return settings.keySet().stream()
                .filter(other -> other.endsWith("." + PROVIDERS))
                .anyMatch(other -> key.startsWith(other.substring(0, other.length() - PROVIDERS.length())));
    }

    private static String classKey(String provider) {
        return PROVIDERS + "." + provider + ".class";
    }

    private Map<String, String> resolve(String provider, Map<String, String> current) throws StartFailure {
        String className = settings.getOrDefault(classKey(provider), BUILT_IN.getOrDefault(provider, ""))
                .strip();
        if (className.isEmpty()) {
            throw new StartFailure(
                    source + ": the config provider " + provider + " has no class; set " + classKey(provider));
        }
        List<Path> jars = new ArrayList<>(classes.platform());
        jars.addAll(classes.find(className, settings.getOrDefault("plugin.path", ""))
                .orElseThrow(() -> WorkerClassPath.missing(source + ": " + classKey(provider), className)));
        Map<String, String> providerSettings = new HashMap<>(settings);
        providerSettings.put(PROVIDERS, provider);
        providerSettings.put(classKey(provider), className);
        Map<String, String> values = new HashMap<>(current);
        values.keySet().removeIf(key -> key.startsWith(PROVIDERS));

        Map<String, String> resolved = transform(provider, jars, values, providerSettings);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            for (MatchResult variable : variables(setting)) {
                if (variable.group(1).equals(provider)
                        && resolved.get(setting.getKey()).contains(variable.group())) {
                    throw new StartFailure(source + ": " + setting.getKey() + " has the variable " + variable.group()
                            + ", for which the config provider " + provider + " has no value");
                }
            }
        }
        return resolved;
    }

    private Map<String, String> transform(
            String provider, List<Path> jars, Map<String, String> values, Map<String, String> providerSettings)
            throws StartFailure {
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = loader(jars)) {
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> definition = loader.loadClass("org.apache.kafka.common.config.ConfigDef");
            Class<?> config = loader.loadClass("org.apache.kafka.common.config.AbstractConfig");
            Object transformed = config.getConstructor(definition, Map.class, Map.class, boolean.class)
                    .newInstance(definition.getConstructor().newInstance(), values, providerSettings, false);
            Map<String, String> resolved = new HashMap<>();
            ((Map<?, ?>) config.getMethod("originals").invoke(transformed))
                    .forEach((key, value) -> resolved.put(key.toString(), value.toString()));
            return resolved;
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new StartFailure(
                    source + ": the config provider " + provider + " failed: " + StartFailure.message(cause), cause);
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }

    private static URLClassLoader loader(List<Path> jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), WorkerVariables.class.getClassLoader());
    }
}
