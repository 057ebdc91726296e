package io.millrace.schemas.protobuf;

import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code params} of Confluent's options for messages and fields, which carry what Protobuf's types cannot. */
public final class MetaOptions {

    /** The import that declares the options. */
    public static final String FILE = "confluent/meta.proto";

    private static final String MESSAGE = "(confluent.message_meta)";
    private static final String FIELD = "(confluent.field_meta)";

    private MetaOptions() {}

    private static final class Declarations {
        static final FileDescriptor DESCRIPTOR = new ProtoLinker(Map.of()).dependency(FILE);
    }

    /** Returns the built-in {@link #FILE}. */
    static FileDescriptor declarations() {
        return Declarations.DESCRIPTOR;
    }

    /** Whether a custom option, whose name has its parentheses, is one of Confluent's. */
    static boolean isMeta(String option) {
        return option.startsWith("(confluent.");
    }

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
                .collect(Collectors.joining(",", option + " = {params: [", "]}"));
    }

    /** Returns the parameters among an element's options. */
    static Map<String, String> read(OptionValues options) {
        Map<String, String> parameters = new TreeMap<>();
        Stream.of(MESSAGE, FIELD)
                .flatMap(options::messages)
                .flatMap(meta -> meta.messages("params"))
                .forEach(entry -> entry.strings("key")
                        .forEach(key -> entry.strings("value").forEach(value -> parameters.put(key, value))));
        return parameters;
    }
}
