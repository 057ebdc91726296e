package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** The jars of Kafka's tests and their libraries, which the profile {@code compat} downloads. */
final class KafkaTestJars {

    private static final Path DIRECTORY = Path.of("target", "kafka-tests").toAbsolutePath();

    private static final Pattern JUNIT = Pattern.compile("(junit-|opentest4j-).*\\.jar");

    private final List<Path> jars;
    /** The top-level classes of the Kafka Streams test jars, by name. */
    private final Map<String, ClassModel> classes = new TreeMap<>();

    private final List<String> allClasses = new ArrayList<>();

    KafkaTestJars() throws IOException {
        assertThat(DIRECTORY).as("Kafka's test jars; run Maven with -Pcompat").isDirectory();
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            jars = files.sorted().toList();
        }
        for (Path jar : jars) {
            if (jar.getFileName().toString().startsWith("kafka-streams")) {
                read(jar);
            }
        }
    }

    /** Returns the classes of the integration tests and their utilities, with nested classes. */
    List<String> integrationClasses() {
        return allClasses.stream()
                .filter(name -> name.startsWith("org.apache.kafka.streams.integration."))
                .toList();
    }

    /** Writes one jar with the rewritten classes, this module's classes, JUnit and the test jars. */
    void writeProgram(Path rewritten, Path program) throws IOException, URISyntaxException {
        List<Path> parts = new ArrayList<>(List.of(
                rewritten,
                Path.of(getClass()
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())));
        classPath().stream()
                .filter(entry -> JUNIT.matcher(entry.getFileName().toString()).matches())
                .forEach(parts::add);
        parts.addAll(jars);
        Set<String> written = new HashSet<>();
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(program)))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (Path part : parts) {
                if (Files.isDirectory(part)) {
                    copy(part, zip, written);
                } else {
                    try (FileSystem jar = FileSystems.newFileSystem(part)) {
                        copy(jar.getPath("/"), zip, written);
                    }
                }
            }
        }
    }

    private static void copy(Path root, ZipOutputStream zip, Set<String> written) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString();
                if (!name.endsWith("module-info.class") && !name.equals(JarFile.MANIFEST_NAME) && written.add(name)) {
                    zip.putNextEntry(new ZipEntry(name));
                    Files.copy(file, zip);
                }
            }
        }
    }

    private void read(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (entry.getName().endsWith(".class")) {
                    allClasses.add(entry.getName().replaceFirst("\\.class$", "").replace('/', '.'));
                }
                if (entry.getName().matches("[^$]*\\.class")) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        ClassModel model = ClassFile.of().parse(in.readAllBytes());
                        classes.put(name(model.thisClass()), model);
                    }
                }
            }
        }
    }

    private static String name(ClassEntry entry) {
        return entry.asInternalName().replace('/', '.');
    }

    /** Returns this JVM's class path and the jars.  */
    List<Path> classPath() {
        return Stream.concat(
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(Path::of),
                        jars.stream())
                .toList();
    }

    URLClassLoader loader() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader());
    }

    /** Returns the test classes that refer to a class whose name starts with the prefix, or inherit from one that does. */
    List<String> testsThatUse(String prefix) {
        return classes.keySet().stream()
                .filter(name ->
                        name.endsWith("Test") && !classes.get(name).flags().has(AccessFlag.ABSTRACT))
                .filter(name -> withSuperclasses(List.of(name)).stream().anyMatch(user -> refersTo(user, prefix)))
                .toList();
    }

    private boolean refersTo(String user, String prefix) {
        for (PoolEntry constant : classes.get(user).constantPool()) {
            if (constant instanceof ClassEntry used && name(used).startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the superclasses that are in the test jars. */
    List<String> withSuperclasses(Collection<String> names) {
        return names.stream()
                .flatMap(name -> Stream.iterate(
                        name,
                        classes::containsKey,
                        child -> name(classes.get(child).superclass().orElseThrow())))
                .distinct()
                .toList();
    }
}
