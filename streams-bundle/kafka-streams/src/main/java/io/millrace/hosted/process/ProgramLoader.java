package io.millrace.hosted.process;

import io.millrace.streams.heap.LoopInstrumenter;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.List;
import java.util.Map;
import java.util.jar.Manifest;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.slf4j.Logger;

/**
 * Loads a program's classes for one execution, and rewrites their calls. Kafka, RocksDB and SLF4J come from the
 * platform even if the program has its own copies.
 */
public final class ProgramLoader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private static final List<String> FROM_THIS_BUNDLE =
            List.of("org.apache.kafka.streams.", "org.rocksdb.", "io.millrace.hosted.", "io.millrace.streams.heap.");
    private static final List<String> FROM_KAFKA_BUNDLE =
            List.of("org.apache.kafka.clients.", "org.apache.kafka.common.", "org.apache.kafka.server.");

    /** Extends the real {@code KafkaStreams}, so it would run outside the job. */
    private static final String NAMED_TOPOLOGIES =
            "org.apache.kafka.streams.processor.internals.namedtopology.KafkaStreamsNamedTopologyWrapper";

    private final ProgramProcess process;
    private final ClassLoader plugin;
    private final Map<String, byte[]> substitutes;

    /** @param substitutes class files by class name, which take precedence over all other classes */
    ProgramLoader(
            String name, URL[] jars, ClassLoader plugin, Map<String, byte[]> substitutes, ProgramProcess process) {
        super(name, jars, getPlatformClassLoader());
        this.plugin = plugin;
        this.substitutes = substitutes;
        this.process = process;
    }

    public ProgramProcess process() {
        return process;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            byte[] substitute = substitute(name);
            if (substitute != null) {
                return defineClass(name, substitute, 0, substitute.length);
            }
            if (name.equals(NAMED_TOPOLOGIES)) {
                throw process.reject("KafkaStreamsNamedTopologyWrapper is not supported; use KafkaStreams");
            }
            try {
                if (hasPrefix(name, FROM_THIS_BUNDLE)) {
                    return ProgramLoader.class.getClassLoader().loadClass(name);
                } else if (hasPrefix(name, FROM_KAFKA_BUNDLE)) {
                    return KafkaProducer.class.getClassLoader().loadClass(name);
                } else if (name.startsWith("org.slf4j.")) {
                    return Logger.class.getClassLoader().loadClass(name);
                }
            } catch (ClassNotFoundException _) {
                // Libraries such as kafka-streams-scala add classes under these prefixes.
            }
            return super.loadClass(name, resolve);
        }
    }

    private static boolean hasPrefix(String name, List<String> prefixes) {
        return prefixes.stream().anyMatch(name::startsWith);
    }

    /** Returns the class file of a platform class that the program has its own version of, or null. */
    private byte[] substitute(String name) throws ClassNotFoundException {
        if (name.equals(ProgramCalls.class.getName())) {
            return classFile(ProgramCalls.class);
        }
        // Resolves ${env:NAME} in Kafka's settings, so it has to see the job's variables.
        return name.equals(EnvVarConfigProvider.class.getName())
                ? CallRewriter.rewrite(classFile(EnvVarConfigProvider.class))
                : substitutes.get(name);
    }

    private static byte[] classFile(Class<?> type) throws ClassNotFoundException {
        try (InputStream in = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(type.getName(), e);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        URL url = findResource(file);
        if (url == null) {
            if (PlatformLibraries.provides(name, own -> findResource(own) != null)) {
                return plugin.loadClass(name);
            }
            throw new ClassNotFoundException(name);
        }
        // This stream's jar is closed together with the loader.
        try (InputStream in = getResourceAsStream(file)) {
            byte[] redirected = CallRewriter.rewrite(in.readAllBytes());
            byte[] bytes = LoopInstrumenter.instrument(redirected).orElse(redirected);
            URLConnection connection = url.openConnection();
            URL source = getURLs()[0];
            if (connection instanceof JarURLConnection jar) {
                source = jar.getJarFileURL();
                definePackageOf(name, jar, source);
            }
            return defineClass(name, bytes, 0, bytes.length, new CodeSource(source, (CodeSigner[]) null));
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        } catch (IllegalArgumentException e) {
            throw new ClassFormatError(name + " cannot be prepared to run inside the node: " + e.getMessage());
        }
    }

    /** Libraries read their version from the package. */
    private void definePackageOf(String className, JarURLConnection jar, URL source) throws IOException {
        String name = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        Manifest manifest = name.isEmpty() || getDefinedPackage(name) != null ? null : jar.getManifest();
        if (manifest != null) {
            try {
                definePackage(name, manifest, source);
            } catch (IllegalArgumentException _) {
                // Another thread has defined it.
            }
        }
    }
}
