package io.millrace.broker.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.metadata.MetadataRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/** The stored form of the mirrors' records: a JSON object with a version. Readers skip unknown fields. */
record Fields(Map<?, ?> values) {

    private static final long VERSION = 1;

    static MetadataRecord.ValueSet encode(String kind, String name, Map<String, ?> fields) {
        Map<String, Object> all = new TreeMap<>(fields);
        all.put("version", VERSION);
        return new MetadataRecord.ValueSet(kind, name, JsonUtil.toJson(all).getBytes(UTF_8));
    }

    static Fields decode(String name, byte[] value) {
        Fields fields;
        try {
            fields = new Fields(JsonUtil.parseJson(new String(value, UTF_8)));
        } catch (JoseException _) {
            // The parser's message may quote a secret.
            throw new IllegalStateException("the mirror record " + name + " is damaged");
        }
        if (fields.number("version") != VERSION) {
            throw new IllegalStateException("the mirror record " + name + " was written by a later release");
        }
        return fields;
    }

    String text(String name) {
        return (String) values.get(name);
    }

    long number(String name) {
        return ((Number) values.get(name)).longValue();
    }

    boolean flag(String name) {
        return (Boolean) values.get(name);
    }

    Map<String, String> map(String name) {
        Map<String, String> map = new HashMap<>();
        ((Map<?, ?>) values.get(name)).forEach((key, value) -> map.put((String) key, (String) value));
        return map;
    }

    Optional<Fields> object(String name) {
        return Optional.ofNullable((Map<?, ?>) values.get(name)).map(Fields::new);
    }

    List<Fields> list(String name) {
        return ((List<?>) values.get(name))
                .stream().map(element -> new Fields((Map<?, ?>) element)).toList();
    }
}
