package io.millrace.broker.log.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lines of one of Kafka's checkpoint files: a version, their number, then the lines themselves, of fields with a blank between. */
public final class CheckpointLines {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointLines.class);
    static final String VERSION = "0";
    /** Begins a last line with a checksum of the others, in files that are not Kafka's. No topic is called that. */
    private static final String SUM = "#";

    private CheckpointLines() {
    }

    /** @return the fields of each line; nothing, and a warning, if the file is not as it was written */
    public static Optional<List<String[]>> read(Path file, int fields) throws IOException {
        List<String> lines;
        try {
            lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        } catch (NoSuchFileException _) {
            return Optional.of(List.of());
        }
        List<String[]> content = new ArrayList<>();
        for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
            content.add(line.split(" "));
        }
        if (lines.size() < 2 || !lines.get(0).equals(VERSION) || !lines.get(1).equals(Integer.toString(content.size()))
                || content.stream().anyMatch(line -> line.length != fields)) {
            LOG.warn("{} is damaged and is ignored", file);
            return Optional.empty();
        }
        return Optional.of(content);
    }

    public static String write(List<String> lines) {
        return VERSION + "\n" + lines.size() + "\n" + (lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
    }

    /** As {@link #read}, of what {@link #writeSummed} gave. */
    public static Optional<List<String[]>> readSummed(Path file, int fields) throws IOException {
        List<String[]> lines = read(file, fields).orElse(List.of());
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        List<String[]> content = lines.subList(0, lines.size() - 1);
        String[] last = lines.getLast();
        if (last[0].equals(SUM) && last[fields - 1].equals(DurableFile.checksum(String.join("\n", content.stream().map(line -> String.join(" ", line)).toList())))) {
            return Optional.of(content);
        }
        LOG.warn("{} is damaged and is ignored", file);
        return Optional.empty();
    }

    /** With a checksum, which has as many fields as the other lines. */
    public static String writeSummed(List<String> lines, int fields) {
        List<String> summed = new ArrayList<>(lines);
        summed.add(SUM + " 0".repeat(fields - 2) + " " + DurableFile.checksum(String.join("\n", lines)));
        return write(summed);
    }
}
