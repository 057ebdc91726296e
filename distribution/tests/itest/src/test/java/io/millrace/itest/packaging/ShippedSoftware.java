package io.millrace.itest.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.tukaani.xz.XZInputStream;

/**
 * The third-party software found by walking a distribution and its nested archives. The walk misses code that is linked
 * statically into a native library, or relocated to a package without "shaded" in its name.
 */
final class ShippedSoftware {

    private static final Pattern NATIVE_LIBRARY = Pattern.compile(".*\\.(so(\\.\\d+)*|a|dll|dylib|jnilib|wasm)");
    private static final Pattern UNREAD_ARCHIVE = Pattern.compile(".*\\.(zip|war|tar|tgz|gz|xz|bz2|zst)");
    private static final Pattern LICENSE_TEXT =
            Pattern.compile("(?i)(?!.*\\.class$).*(licen[sc]e|notice|copying|copyright).*");
    private static final String SHADED = "/shaded/";

    private final Map<String, String> components = new TreeMap<>();
    private final Map<String, String> embeddedTexts = new TreeMap<>();

    private ShippedSoftware() {}

    static ShippedSoftware in(Path home) throws IOException {
        ShippedSoftware software = new ShippedSoftware();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                try (InputStream content = new BufferedInputStream(Files.newInputStream(file))) {
                    software.visitFile(home.relativize(file).toString(), content);
                }
            }
        }
        return software;
    }

    /**
     * Maps each component's name to its first location. A name is a jar without its version ({@code gson.jar}), a
     * native library ({@code liblz4-java.so}), or an unpacked or shaded package ({@code net/jpountz/lz4/}).
     */
    Map<String, String> components() {
        return components;
    }

    /** Maps the location of each licence or notice file inside a jar to its content. */
    Map<String, String> embeddedTexts() {
        return embeddedTexts;
    }

    private void visitFile(String location, InputStream content) throws IOException {
        String name = location.substring(location.lastIndexOf('/') + 1);
        if (name.endsWith(".jar")) {
            boolean own = name.startsWith("millrace-");
            if (!own) {
                components.putIfAbsent(name.replaceFirst("-\\d.*\\.jar$", ".jar"), location);
            }
            visitJar(location, own, new ZipInputStream(content));
        } else if (name.endsWith(".txz")) {
            components.putIfAbsent(name, location);
            visitTar(location, new TarArchiveInputStream(new XZInputStream(content)));
        } else if (NATIVE_LIBRARY.matcher(name).matches()
                || UNREAD_ARCHIVE.matcher(name).matches()) {
            components.putIfAbsent(name, location);
        }
    }

    private void visitJar(String jarLocation, boolean own, ZipInputStream jar) throws IOException {
        for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
            if (entry.isDirectory()) {
                continue;
            }
            String path = entry.getName().replaceFirst("^META-INF/versions/\\d+/", "");
            String directory = path.substring(0, path.lastIndexOf('/') + 1);
            String location = jarLocation + "!/" + entry.getName();
            if (directory.contains(SHADED)) {
                components.putIfAbsent(directory.substring(directory.indexOf(SHADED) + SHADED.length()), location);
            } else if (own && isThirdPartyCode(path)) {
                components.putIfAbsent(directory, location);
            }
            if (LICENSE_TEXT.matcher(path).matches()) {
                embeddedTexts.put(location, new String(jar.readAllBytes(), UTF_8));
            } else {
                visitFile(location, jar);
            }
        }
    }

    private static boolean isThirdPartyCode(String path) {
        boolean foreignClass =
                path.endsWith(".class") && !path.startsWith("io/millrace/") && !path.equals("module-info.class");
        return foreignClass || path.startsWith("page/lib/");
    }

    /** Names keep their directory, which separates PostgreSQL's own modules from the libraries that it comes with. */
    private void visitTar(String tarLocation, TarArchiveInputStream tar) throws IOException {
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            if (NATIVE_LIBRARY.matcher(entry.getName()).matches()) {
                components.putIfAbsent(entry.getName(), tarLocation + "!/" + entry.getName());
            }
        }
    }
}
