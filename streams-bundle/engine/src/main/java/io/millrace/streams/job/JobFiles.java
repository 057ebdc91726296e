package io.millrace.streams.job;

import io.millrace.api.text.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The files that say which jobs run: the user's in {@code etc/jobs}, and one for each job made through REST in {@code data/streams/jobs}. */
record JobFiles(Path given, Path made) {

    /** @param complaint told about each file that cannot be used; the others are */
    static List<JobSpec> read(Path folder, Consumer<String> complaint) {
        List<JobSpec> specs = new ArrayList<>();
        if (!Files.isDirectory(folder)) {
            return specs;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(path -> path.toString().toLowerCase(Locale.ROOT).endsWith(".json")).sorted().toList()) {
                try {
                    TextFile text = TextFile.read(file);
                    specs.add(JobSpec.read(new ByteArrayInputStream(text.content().getBytes(StandardCharsets.UTF_8)), file.toString()));
                    if (!text.isUnicode()) {
                        LoggerFactory.getLogger(JobFiles.class).warn("{} is not valid UTF-8, so non-ASCII characters may be wrong; save it as UTF-8", file);
                    }
                } catch (IOException | IllegalArgumentException e) {
                    complaint.accept(e instanceof IOException ? "cannot read " + file + ": " + e : e.getMessage());
                }
            }
        } catch (IOException e) {
            complaint.accept("cannot list " + folder + ": " + e);
        }
        return specs;
    }

    /** Durable on return. */
    void save(JobSpec spec) throws IOException {
        make(made.toAbsolutePath());
        Path beside = made.resolve(spec.name() + ".tmp");
        Files.write(beside, spec.toJson());
        sync(beside, StandardOpenOption.WRITE);
        Files.move(beside, made.resolve(spec.name() + ".json"), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync(made, StandardOpenOption.READ);
    }

    /** Durable on return. */
    void delete(String name) throws IOException {
        if (Files.deleteIfExists(made.resolve(name + ".json"))) {
            sync(made, StandardOpenOption.READ);
        }
    }

    /** Whether what is made here was told to other nodes, so that what they do not have was deleted since. */
    boolean areShared() {
        return Files.exists(sharedMark());
    }

    /** Durable on return. */
    void share() throws IOException {
        make(made.toAbsolutePath());
        Files.write(sharedMark(), new byte[0]);
        sync(made, StandardOpenOption.READ);
    }

    private Path sharedMark() {
        return made.resolve("shared");
    }

    private static void make(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            make(folder.getParent());
            Files.createDirectories(folder);
            sync(folder.getParent(), StandardOpenOption.READ);
        }
    }

    /** A folder's names are as durable as its last sync, whatever was synced of its files. */
    private static void sync(Path path, StandardOpenOption as) throws IOException {
        try (FileChannel channel = FileChannel.open(path, as)) {
            channel.force(true);
        }
    }
}
