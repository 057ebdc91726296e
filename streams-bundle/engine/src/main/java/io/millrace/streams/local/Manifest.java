package io.millrace.streams.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.streams.checkpoint.ChangelogPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Describes one local checkpoint. It is stored as a line of JSON, followed by a line with that line's CRC-32C.
 *
 * @param properties the store's own properties
 * @param checksums  the CRC-32C of each file, by relative path
 */
record Manifest(ChangelogPosition position, Map<String, String> properties, Map<String, Long> checksums) {

    private static final int VERSION = 1;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    byte[] encode() {
        ObjectNode root = MAPPER.createObjectNode()
                .put("version", VERSION)
                .put("topic_id", position.topicId())
                .put("offset", position.offset())
                .put("fingerprint", position.fingerprint());
        properties.forEach(root.putObject("properties")::put);
        checksums.forEach(root.putObject("files")::put);
        String json = root.toString();
        return (json + trailer(json)).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IOException if the bytes are damaged or have an unknown version */
    static Manifest decode(byte[] bytes) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        String json = text.substring(0, Math.max(0, text.indexOf('\n')));
        if (!text.equals(json + trailer(json))) {
            throw new IOException("its manifest has a wrong checksum");
        }
        JsonNode root = MAPPER.readTree(json);
        if (root.path("version").asInt() != VERSION) {
            throw new IOException("its manifest has version " + root.path("version") + ", expected " + VERSION);
        }
        Map<String, String> properties = new HashMap<>();
        root.path("properties")
                .properties()
                .forEach(
                        field -> properties.put(field.getKey(), field.getValue().asText()));
        Map<String, Long> checksums = new HashMap<>();
        root.path("files")
                .properties()
                .forEach(field -> checksums.put(field.getKey(), field.getValue().asLong()));
        return new Manifest(
                new ChangelogPosition(
                        root.path("topic_id").asText(),
                        root.path("offset").asLong(),
                        root.path("fingerprint").asLong()),
                properties,
                checksums);
    }

    private static String trailer(String json) {
        CRC32C checksum = new CRC32C();
        checksum.update(json.getBytes(StandardCharsets.UTF_8));
        return "\n" + Long.toHexString(checksum.getValue()) + "\n";
    }
}
