package io.millrace.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The bundle files of {@code system/NN-name/}, by start level NN. */
final class SystemBundles {

    private static final String DECLARED_KEYS = "MILLRACE-INF/config-keys.properties";
    private static final String FOREIGN_KEYS = "MILLRACE-INF/foreign-keys.properties";
    /** What lies in folders named by the caller starts after the distribution's own. */
    private static final int EXTRA_LEVEL = 90;

    /** Folders of which one is left out: there is a broker of ours, or a cluster of others in its place. */
    private static final String BROKER = "[0-9]{2}-broker";
    private static final String REMOTE = "[0-9]{2}-remote";

    record BundleFile(int level, Path file) {}

    private SystemBundles() {}

    /** @param remote whether a Kafka cluster of others takes the place of the broker */
    static List<BundleFile> of(Path home, List<Path> extraFolders, boolean remote) throws StartFailure {
        Path system = home.resolve("system");
        List<BundleFile> files = new ArrayList<>();
        for (Path folder : sorted(system, home)) {
            String name = folder.getFileName().toString();
            if (name.matches("[0-9]{2}-.+") && !name.matches(remote ? BROKER : REMOTE)) {
                sorted(folder, home).stream().filter(SystemBundles::isBundle)
                        .forEach(file -> files.add(new BundleFile(Integer.parseInt(name.substring(0, 2)), file)));
            }
        }
        for (Path folder : extraFolders) {
            sorted(folder, home).stream().filter(SystemBundles::isBundle).forEach(file -> files.add(new BundleFile(EXTRA_LEVEL, file)));
        }
        if (files.isEmpty()) {
            throw new StartFailure("no bundles in " + system + "; unpack the distribution again, or set millrace.home to its directory");
        }
        return files;
    }

    private static boolean isBundle(Path file) {
        return file.getFileName().toString().endsWith(".jar");
    }

    private static List<Path> sorted(Path folder, Path home) throws StartFailure {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        } catch (IOException absent) {
            throw new StartFailure("cannot read " + folder + "; unpack the distribution again, or set millrace.home to its directory (it is " + home + ")", absent);
        }
    }

    /** What the bundles say of configuration keys. */
    record Keys(Map<String, ConfigKey> declared, ForeignKeys foreign) {}

    /** The keys of the broker that is left out; a file of settings may have them nevertheless. */
    static Map<String, ConfigKey> brokerKeys(Path home) throws StartFailure {
        List<BundleFile> broker = new ArrayList<>();
        for (Path folder : sorted(home.resolve("system"), home)) {
            if (folder.getFileName().toString().matches(BROKER)) {
                sorted(folder, home).stream().filter(SystemBundles::isBundle).forEach(file -> broker.add(new BundleFile(0, file)));
            }
        }
        return keys(broker).declared();
    }

    /** All keys that the bundles declare. */
    static Keys keys(List<BundleFile> files) throws StartFailure {
        Map<String, ConfigKey> keys = new HashMap<>();
        Map<String, String> foreign = new HashMap<>();
        for (BundleFile bundle : files) {
            // Others' bundles declare none, and opening large ones takes time.
            if (!bundle.file().getFileName().toString().startsWith("millrace-")) {
                continue;
            }
            try (ZipFile jar = new ZipFile(bundle.file().toFile())) {
                Properties declared = properties(jar, DECLARED_KEYS);
                declared.stringPropertyNames().forEach(name -> keys.put(name, ConfigKey.parse(name, declared.getProperty(name))));
                Properties others = properties(jar, FOREIGN_KEYS);
                others.stringPropertyNames().forEach(name -> foreign.put(name, others.getProperty(name)));
            } catch (IOException | IllegalArgumentException broken) {
                throw new StartFailure("bundle " + bundle.file() + ": " + broken.getMessage() + "; unpack the distribution again", broken);
            }
        }
        return new Keys(keys, new ForeignKeys(foreign));
    }

    /** Nothing if the bundle has no such file. */
    private static Properties properties(ZipFile jar, String name) throws IOException {
        Properties properties = new Properties();
        ZipEntry entry = jar.getEntry(name);
        if (entry != null) {
            try (InputStream content = jar.getInputStream(entry)) {
                properties.load(content);
            }
        }
        return properties;
    }
}
