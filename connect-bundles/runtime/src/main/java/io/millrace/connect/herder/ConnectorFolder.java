package io.millrace.connect.herder;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.text.TextFile;
import io.millrace.connect.store.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the folder {@code etc/connectors} asked for at the start. One file that cannot be used does not keep the others out.
 *
 * @param findings what of the files is not used, or not as it may be meant
 */
public record ConnectorFolder(List<Entry> connectors, List<Finding> findings) implements HealthCheck {

    /** @param digest changes with what the file says: only then it overrides what was changed since by other means */
    public record Entry(Path path, ConnectorFile connector, String digest) {}

    private static final Set<String> ENDINGS = Set.of("json", "properties");
    /** What editors and people make of these endings. Other files, such as copies and notes, are meant to be left alone. */
    private static final Set<String> MISTAKEN = Set.of("txt", "yaml", "yml", "conf", "config", "cfg", "jsonc", "json5");
    private static final long MAX_BYTES = 1 << 20;

    private static final class Reading {

        private final List<Entry> entries = new ArrayList<>();
        private final List<Finding> findings = new ArrayList<>();
        private final Map<String, Path> names = new HashMap<>();

        void complain(Path file, State state, String detail) {
            findings.add(new Finding("connector file", file.getFileName().toString(), state, detail));
        }

        void read(Path file) {
            String name = file.getFileName().toString();
            String ending = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
            if (name.startsWith(".") || !Files.isRegularFile(file)) {
                return;
            }
            if (MISTAKEN.contains(ending)) {
                complain(file, State.FAILED, "file ignored: connector file names must end in .json or .properties");
            }
            if (!ENDINGS.contains(ending)) {
                return;
            }
            try {
                if (Files.size(file) > MAX_BYTES) {
                    throw new IllegalArgumentException("it is larger than " + MAX_BYTES + " bytes");
                }
                byte[] bytes = Files.readAllBytes(file);
                TextFile text = TextFile.of(bytes);
                List<ConnectorFile> connectors = ConnectorFile.parse(text, remark -> complain(file, State.DEGRADED, remark));
                connectors.forEach(connector -> add(file, connector, digest(connectors.size() == 1 ? bytes : PlainJson.write(connector.config()))));
                if (!text.isUnicode() && connectors.stream().anyMatch(connector -> connector.config().toString().chars().anyMatch(letter -> letter > 127))) {
                    complain(file, State.DEGRADED, "the file is not valid UTF-8, so non-ASCII characters may be wrong; save it as UTF-8");
                }
            } catch (IOException e) {
                complain(file, State.FAILED, "file ignored: it cannot be read: " + e);
            } catch (IllegalArgumentException e) {
                complain(file, State.FAILED, "file ignored: " + e.getMessage());
            }
        }

        private void add(Path file, ConnectorFile connector, String digest) {
            Path other = names.putIfAbsent(connector.name(), file);
            if (other == null) {
                entries.add(new Entry(file, connector, digest));
            } else {
                complain(file, State.FAILED, "connector " + connector.name() + " is ignored; a connector with the same name is defined in " + other.getFileName());
            }
        }
    }

    public static ConnectorFolder read(Path folder) {
        Reading reading = new Reading();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                files.sorted().forEach(reading::read);
            } catch (IOException e) {
                reading.complain(folder, HealthCheck.State.FAILED, "cannot read the directory, so its connectors are ignored: " + e);
            }
        }
        return new ConnectorFolder(List.copyOf(reading.entries), List.copyOf(reading.findings));
    }

    private static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
