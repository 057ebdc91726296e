package io.millrace.launcher;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Remembers that a data directory runs on an external Kafka cluster, so that a missing option starts no broker. */
final class ExternalClusterMarker {

    private final Path data;
    private final Path marker;
    /** Every release has written this file when it started on an external cluster. */
    private final Path memberId;

    ExternalClusterMarker(Path data) {
        this.data = data;
        this.marker = data.resolve("external-cluster.properties");
        this.memberId = data.resolve("member.id");
    }

    /**
     * Returns a warning if the start leaves earlier data unused.
     *
     * @throws StartFailure if the built-in broker would take the place of the external cluster
     */
    Optional<String> check(boolean isRemote) throws StartFailure {
        boolean hasBroker = Files.exists(data.resolve("broker").resolve("meta.properties"));
        if (isRemote) {
            return hasBroker && Files.notExists(marker)
                    ? Optional.of("data directory " + data + " has run the built-in broker, whose topics, users and"
                            + " connectors are not available on the external cluster; they stay in the directory")
                    : Optional.empty();
        }
        if (Files.notExists(memberId)) {
            delete();
            return Optional.empty();
        }
        Map<String, String> earlier = properties(marker);
        String address = earlier.getOrDefault(Options.KAFKA, loggedAddress());
        String ran = "data directory " + data + " ran on " + cluster(address);
        String worker = earlier.getOrDefault(Options.WORKER, "");
        String resume = "to continue there, pass "
                + (worker.isEmpty()
                        ? "--kafka " + (address.isEmpty() ? "HOST:PORT" : address)
                                + (earlier.isEmpty() ? " or --connect-distributed FILE as before" : "")
                        : "--connect-distributed " + worker);
        if (hasBroker && Files.notExists(marker)) {
            // An earlier release has run both, and left no trace of the order.
            return Optional.of(
                    ran + " too, but now starts the built-in broker; " + resume + ". Otherwise delete " + memberId);
        }
        throw new StartFailure(ran + ", and the built-in broker has none of its topics and connectors; " + resume
                + ". For the built-in broker, choose another directory with --data, or delete " + memberId);
    }

    /** Call it once the node has reached the cluster, so that a mistyped address is not remembered. */
    void write(Map<String, String> settings) throws IOException {
        StringBuilder content = new StringBuilder("version=1\n");
        for (String key : List.of(Options.KAFKA, Options.WORKER)) {
            content.append(key + "=" + settings.getOrDefault(key, "").replace("\\", "\\\\") + "\n");
        }
        if (Files.notExists(marker) || !TextFile.read(marker).content().contentEquals(content)) {
            PrivateFiles.write(marker, content.toString());
        }
    }

    private void delete() throws StartFailure {
        try {
            if (Files.exists(marker)) {
                Files.delete(marker);
            }
        } catch (IOException e) {
            throw new StartFailure("cannot delete " + marker + " (" + e + "); make the directory writable", e);
        }
    }

    private String cluster(String address) {
        List<String> ids = properties(data.resolve("state-topics.properties")).keySet().stream()
                .map(key -> key.substring(0, Math.max(0, key.lastIndexOf('/'))))
                .distinct()
                .toList();
        return (address.isEmpty() ? "an external Kafka cluster" : "the Kafka cluster at " + address)
                + (ids.size() == 1 ? " (id " + ids.getFirst() + ")" : "");
    }

    /** Earlier releases have the address only in their log. */
    private String loggedAddress() {
        return Pattern.compile("(?:connected to|works on) the Kafka cluster \\S+ at (\\S+)")
                .matcher(read(data.resolve("logs").resolve("millrace.log")).content())
                .results()
                .reduce((_, later) -> later)
                .map(match -> match.group(1))
                .orElse("");
    }

    private static Map<String, String> properties(Path file) {
        return read(file).properties();
    }

    /** These files only improve the message, so they may be missing. */
    private static TextFile read(Path file) {
        try {
            return TextFile.read(file);
        } catch (IOException e) {
            return new TextFile("", true);
        }
    }
}
