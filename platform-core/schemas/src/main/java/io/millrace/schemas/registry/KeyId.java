package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.Comparator;
import java.util.List;

/**
 * Identifies a key encryption key (KEK), or a data encryption key (DEK) that a client has encrypted with one.
 *
 * @param subject empty for a KEK, as is the algorithm
 */
public record KeyId(String kek, String subject, String algorithm, int version) implements Comparable<KeyId> {

    public static final String DEFAULT_ALGORITHM = "AES256_GCM";
    public static final List<String> ALGORITHMS = List.of("AES128_GCM", DEFAULT_ALGORITHM, "AES256_SIV");

    private static final Comparator<KeyId> ORDER = Comparator.comparing(KeyId::kek)
            .thenComparing(KeyId::subject)
            .thenComparing(KeyId::algorithm)
            .thenComparingInt(KeyId::version);

    public static KeyId ofKek(String name) {
        return new KeyId(name, "", "", 0);
    }

    /** @throws IllegalArgumentException if a member is missing */
    public static KeyId fromJson(JsonNode key) {
        return key.has("kekName")
                ? new KeyId(
                        key.get("kekName").asText(),
                        key.required("subject").asText(),
                        key.path("algorithm").asText(DEFAULT_ALGORITHM),
                        key.path("version").asInt(1))
                : ofKek(key.required("name").asText());
    }

    public ObjectNode toJson() {
        return isKek()
                ? Json.object().put("name", kek)
                : Json.object()
                        .put("kekName", kek)
                        .put("subject", subject)
                        .put("algorithm", algorithm)
                        .put("version", version);
    }

    public KeyId withVersion(int number) {
        return new KeyId(kek, subject, algorithm, number);
    }

    public boolean isKek() {
        return algorithm.isEmpty();
    }

    @Override
    public int compareTo(KeyId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return isKek()
                ? "KEK " + kek
                : "version " + version + " of the " + algorithm + " DEK of subject " + subject + " under KEK " + kek;
    }
}
