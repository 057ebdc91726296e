package io.millrace.cli.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A file as it is; a folder, such as one of a Kafka Connect plugin path, packed with its jars. */
record LocalSource(Path path) implements PluginSource {

    private static final int DEEPEST_FOLDER = 8;

    @Override
    public Path fetch(Path work, Consumer<String> progress) throws IOException {
        if (!Files.exists(path)) {
            throw new IOException(path + " does not exist");
        }
        if (!Files.isDirectory(path)) {
            return path;
        }
        List<Path> jars;
        try (Stream<Path> tree = Files.walk(path, DEEPEST_FOLDER)) {
            jars = tree.filter(file -> isJar(path.relativize(file).toString()) && Files.isRegularFile(file)).sorted().toList();
        }
        if (jars.isEmpty()) {
            throw new IOException("directory " + path + " contains no jar; specify the directory with the plugin's jars");
        }
        progress.accept("packing " + jars.size() + " jar(s) of " + path);
        return JarPackage.write(work.resolve(path.toRealPath().getFileName() + ".zip"), jars);
    }

    /** Not what macOS puts beside the files, under their names. */
    private static boolean isJar(String path) {
        return path.matches("(?i).*\\.jar") && !path.matches("(.*/)?(__MACOSX/.*|\\._[^/]*)");
    }
}
