package io.millrace.schemas.protobuf;

import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The {@code params} of Confluent's options for messages and fields, which carry what Protobuf's types cannot. */
public final class MetaOptions {

    /** The import that declares the options. */
    public static final String FILE = "confluent/meta.proto";

    private static final String MESSAGE = "confluent.message_meta";
    private static final String FIELD = "confluent.field_meta";

    private MetaOptions() {}

    /** Returns the option as it follows the keyword {@code option}. */
    public static String forMessage(Map<String, String> parameters) {
        return print(MESSAGE, parameters);
    }

    /** Returns the option as it stands in a field's brackets. */
    public static String forField(Map<String, String> parameters) {
        return print(FIELD, parameters);
    }

    private static String print(String option, Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(entry -> "\n    {key: " + ProtoPrinter.quote(entry.getKey()) + ", value: "
                        + ProtoPrinter.quote(entry.getValue()) + "}")
                .collect(Collectors.joining(",", "(" + option + ") = {params: [", "]}"));
    }

    /** Returns the parameters; empty for any other option. */
    static Map<String, String> read(OptionElement option) {
        Map<String, String> parameters = new TreeMap<>();
        if (List.of(MESSAGE, FIELD).contains(option.getName()) && option.getValue() instanceof Map<?, ?> meta) {
            Object params = meta.get("params");
            for (Object item : params instanceof List<?> list ? list : Collections.singletonList(params)) {
                if (item instanceof Map<?, ?> entry
                        && entry.get("key") instanceof String key
                        && entry.get("value") instanceof String value) {
                    parameters.put(key, value);
                }
            }
        }
        return parameters;
    }
}
