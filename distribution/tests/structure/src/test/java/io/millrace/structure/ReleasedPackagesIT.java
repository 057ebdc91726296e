package io.millrace.structure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The packages that users compile against: all exports of the shipped bundles, and the test kit. */
class ReleasedPackagesIT {

    @Test
    void exportedPackagesAreTheReleasedOnes() throws IOException {
        Set<String> packages = new TreeSet<>();
        for (Path bundle : jars("system", "plugins")) {
            packages.addAll(exportedPackages(bundle));
        }
        // The system bundle exports these two from the class path.
        for (Path library : jars("lib")) {
            if (library.getFileName().toString().matches("(org\\.apache\\.felix\\.framework|slf4j-api)-.*")) {
                packages.addAll(exportedPackages(library));
            }
        }
        for (Path library : jars("dev/io/millrace/millrace-plugin-testkit")) {
            packages.addAll(containedPackages(library));
        }
        ReleasedList.of("packages").assertMatches(packages);
    }

    private static List<Path> jars(String... directories) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> files = Files.walk(RunningNode.DISTRIBUTION.resolve(directory))) {
                files.filter(file -> file.toString().endsWith(".jar")).forEach(jars::add);
            }
        }
        return jars;
    }

    private static List<String> exportedPackages(Path bundle) throws IOException {
        try (JarFile jar = new JarFile(bundle.toFile())) {
            String header = jar.getManifest().getMainAttributes().getValue("Export-Package");
            // Quoted values contain commas; a part with an equals sign is an attribute or a directive.
            return header == null
                    ? List.of()
                    : Stream.of(header.replaceAll("\"[^\"]*\"", "").split("[,;]"))
                            .filter(part -> !part.contains("="))
                            .map(String::strip)
                            .toList();
        }
    }

    private static List<String> containedPackages(Path library) throws IOException {
        try (JarFile jar = new JarFile(library.toFile())) {
            return jar.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.substring(0, name.lastIndexOf('/')).replace('/', '.'))
                    .toList();
        }
    }
}
