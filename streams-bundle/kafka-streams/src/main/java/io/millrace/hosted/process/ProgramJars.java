package io.millrace.hosted.process;

import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.osgi.framework.BundleReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A program's class path: the jars of its plugin, copied to a directory for one execution. */
public final class ProgramJars {

    private static final Logger LOG = LoggerFactory.getLogger(ProgramJars.class);
    private static final String BOOT_CLASSES = "BOOT-INF/classes/";
    private static final String QUARKUS_FAST_JAR = "io.quarkus.bootstrap.runner.QuarkusEntryPoint";

    private final Path directory;
    private final List<Path> jars = new ArrayList<>();

    /** The main class that the manifest of a plugin with one jar names, or that of a Quarkus build. */
    private String declaredMain;

    private ProgramJars(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the entries of a plugin's bundle that hold the jars from which it was made.
     *
     * @throws PluginException if the plugin was installed as an OSGi bundle
     */
    public static List<String> entries(Plugin plugin) throws PluginException {
        try (InputStream in = openEntry(plugin, JarFile.MANIFEST_NAME)) {
            Attributes headers = new Manifest(in).getMainAttributes();
            if (!("millrace.plugin." + plugin.name()).equals(headers.getValue("Bundle-SymbolicName"))) {
                throw new PluginException("plugin " + plugin.name() + " is an OSGi bundle, whose main() cannot be run;"
                        + " remove the header " + Plugin.NAME_HEADER + " from its manifest");
            }
            return Stream.of(headers.getValue("Bundle-ClassPath").split(","))
                    .filter(entry -> entry.startsWith("lib/"))
                    .toList();
        } catch (IOException e) {
            throw new PluginException("cannot read the manifest of plugin " + plugin.name() + ": " + e, e);
        }
    }

    /** @param directory must not exist; {@link #delete} removes it, also after an exception */
    static ProgramJars extract(Plugin plugin, Path directory) throws PluginException, IOException {
        ProgramJars extracted = new ProgramJars(Files.createDirectories(directory));
        for (String entry : entries(plugin)) {
            try (InputStream in = openEntry(plugin, entry)) {
                Files.copy(in, extracted.addJar(entry));
            }
        }
        if (extracted.jars.size() == 1) {
            extracted.readManifest(extracted.jars.getFirst());
        } else {
            extracted.orderQuarkusJars();
        }
        return extracted;
    }

    /** The class loader of a plain plugin sees the contents of its jars, but not those of the bundle around them. */
    private static InputStream openEntry(Plugin plugin, String entry) throws IOException {
        return plugin.classLoader() instanceof BundleReference plain
                ? plain.getBundle().getEntry(entry).openStream()
                : plugin.classLoader().getResourceAsStream(entry);
    }

    private Path addJar(String entry) {
        String name = entry.substring(entry.lastIndexOf('/') + 1).replaceAll("[^\\w.-]", "-");
        jars.add(directory.resolve(jars.size() + "-" + name));
        return jars.getLast();
    }

    private void readManifest(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Attributes headers = Optional.ofNullable(jar.getManifest())
                    .orElseGet(Manifest::new)
                    .getMainAttributes();
            declaredMain = headers.getValue(Attributes.Name.MAIN_CLASS);
            for (String header : List.of("Add-Opens", "Add-Exports", "Launcher-Agent-Class")) {
                if (headers.getValue(header) != null) {
                    LOG.warn(
                            "the header {} of {} has no effect inside the node; if the program needs it, add the JVM"
                                    + " option to MILLRACE_OPTS",
                            header,
                            file.getFileName());
                }
            }
            if (headers.getValue("Start-Class") != null) {
                declaredMain = headers.getValue("Start-Class");
                unpackSpringBoot(jar);
                jars.remove(file);
            }
        }
    }

    /** Quarkus' launcher would use a class loader of its own too, in which the classes from its build come first. */
    private void orderQuarkusJars() {
        for (String name : List.of("generated-bytecode.jar", "transformed-bytecode.jar")) {
            Optional<Path> built = jars.stream()
                    .filter(jar -> jar.toString().endsWith("-" + name))
                    .findFirst();
            if (built.isPresent()) {
                jars.remove(built.get());
                jars.addFirst(built.get());
                declaredMain = "io.quarkus.runner.GeneratedMain";
            }
        }
    }

    /** Spring Boot's launcher would load the program with a class loader of its own, which rewrites nothing. */
    private void unpackSpringBoot(JarFile jar) throws IOException {
        try (JarOutputStream classes = new JarOutputStream(Files.newOutputStream(addJar("classes.jar")))) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                try (InputStream in = jar.getInputStream(entry)) {
                    if (name.startsWith("BOOT-INF/lib/") && name.endsWith(".jar")) {
                        Files.copy(in, addJar(name));
                    } else if (name.startsWith(BOOT_CLASSES) && !name.equals(BOOT_CLASSES)) {
                        classes.putNextEntry(new JarEntry(name.substring(BOOT_CLASSES.length())));
                        in.transferTo(classes);
                    }
                }
            }
        }
        // The archive itself keeps the program's META-INF.
        jars.add(Path.of(jar.getName()));
    }

    URL[] urls() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    /**
     * Returns the manifest's main class, or else the only class that has a {@code main} and uses Kafka Streams. Among
     * several jars, only the manifest beside such a class counts, because libraries name main classes too.
     */
    String mainClass() throws PluginException, IOException {
        if (declaredMain != null && !declaredMain.equals(QUARKUS_FAST_JAR)) {
            return declaredMain.strip();
        }
        Set<String> candidates = new TreeSet<>();
        for (Path file : jars) {
            try (JarFile jar = new JarFile(file.toFile(), false)) {
                Optional<String> declared = Optional.ofNullable(jar.getManifest())
                        .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS))
                        .map(String::strip);
                if (declared.equals(Optional.of(QUARKUS_FAST_JAR))) {
                    throw new PluginException("this is only Quarkus' launcher; run the whole directory quarkus-app");
                }
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (isStreamsMain(jar, entry)) {
                        candidates.add(declared.orElse(
                                entry.getName().replaceFirst("\\.class$", "").replace('/', '.')));
                    }
                }
            }
        }
        if (candidates.size() != 1) {
            throw new PluginException((candidates.isEmpty()
                            ? "no class has a main() that uses Kafka Streams"
                            : "several classes have a main() that uses Kafka Streams: " + candidates)
                    + "; name the main class with --main");
        }
        return candidates.iterator().next();
    }

    private static boolean isStreamsMain(JarFile jar, JarEntry entry) throws IOException {
        String name = entry.getName();
        if (!name.endsWith(".class") || name.startsWith("org/apache/kafka/") || name.startsWith("META-INF/")) {
            return false;
        }
        try (InputStream in = jar.getInputStream(entry)) {
            byte[] bytes = in.readAllBytes();
            return new String(bytes, StandardCharsets.ISO_8859_1).contains("org/apache/kafka/streams/")
                    && ClassFile.of().parse(bytes).methods().stream()
                            .map(MethodModel::methodName)
                            .anyMatch(method -> method.equalsString("main"));
        }
    }

    /** Deletes a directory with all its files, if it exists. */
    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
