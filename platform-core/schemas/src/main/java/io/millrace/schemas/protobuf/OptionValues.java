package io.millrace.schemas.protobuf;

import com.squareup.wire.schema.internal.parser.OptionElement;
import io.millrace.schemas.format.InvalidSchemaException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of one element, or the members of a message in one of them, independent of their spelling: {@code (a).b =
 * 1} and {@code (a) = {b: [0x1]}} print the same. The declarations of the options are not needed.
 */
final class OptionValues {

    private static final int MAX_DEPTH = 100;
    private static final Pattern HEX_OR_OCTAL = Pattern.compile("([-+]?)0(?:[xX](\\p{XDigit}{1,16})|([0-7]{1,22}))");
    private static final Pattern DECIMAL =
            Pattern.compile("[-+]?(?=\\.?\\d)\\d{0,400}\\.?\\d{0,400}([eE][-+]?\\d{1,3})?");

    /** A number, a boolean or the name of an enum constant. */
    private record Literal(String text) {}

    /** Each value is a string, a {@link Literal} or a nested instance. */
    private final SortedMap<String, List<Object>> members = new TreeMap<>();

    private final int depth;

    private OptionValues(int depth) {
        if (depth > MAX_DEPTH) {
            throw new InvalidSchemaException("an option is nested more than " + MAX_DEPTH + " levels deep");
        }
        this.depth = depth;
    }

    /** The names of custom options keep their parentheses. */
    static OptionValues of(List<OptionElement> options) {
        OptionValues values = new OptionValues(0);
        options.forEach(option -> values.assign(option, "(%s)"));
        return values;
    }

    private void assign(OptionElement option, String extensionFormat) {
        List<String> path = option.isParenthesized()
                ? List.of(extensionFormat.formatted(option.getName()))
                : List.of(option.getName().split("\\.", -1));
        OptionValues parent = this;
        for (String name : path.subList(0, path.size() - 1)) {
            parent = parent.message(name);
        }
        Object value = option.getValue();
        if (value instanceof OptionElement member) {
            parent.message(path.getLast()).assign(member, "[%s]");
        } else if (value instanceof String text && option.getKind() != OptionElement.Kind.STRING) {
            parent.add(path.getLast(), new OptionElement.OptionPrimitive(option.getKind(), text));
        } else {
            parent.add(path.getLast(), value);
        }
    }

    /** Returns the message that a dotted name continues. */
    private OptionValues message(String name) {
        List<Object> values = members.computeIfAbsent(name, _ -> new ArrayList<>());
        if (values.isEmpty() || !(values.getLast() instanceof OptionValues)) {
            values.add(new OptionValues(depth + 1));
        }
        return (OptionValues) values.getLast();
    }

    private void add(String name, Object value) {
        if (value instanceof List<?> items) {
            items.forEach(item -> add(name, item));
        } else {
            members.computeIfAbsent(name, _ -> new ArrayList<>()).add(convert(value));
        }
    }

    private Object convert(Object value) {
        return switch (value) {
            case Map<?, ?> fields -> {
                OptionValues message = new OptionValues(depth + 1);
                fields.forEach((name, field) -> message.add(name.toString(), field));
                yield message;
            }
            case OptionElement.OptionPrimitive primitive ->
                new Literal(number(primitive.getValue().toString()));
            default -> value.toString();
        };
    }

    /** Returns a number in plain decimal notation, and any other text unchanged. */
    static String number(String text) {
        Matcher integer = HEX_OR_OCTAL.matcher(text);
        if (integer.matches()) {
            return integer.group(2) == null
                    ? new BigInteger(integer.group(1) + integer.group(3), 8).toString()
                    : new BigInteger(integer.group(1) + integer.group(2), 16).toString();
        }
        if (DECIMAL.matcher(text).matches()) {
            return new BigDecimal(text).stripTrailingZeros().toPlainString();
        }
        return text.matches("(?i)-?(inf|infinity|nan)")
                ? text.toLowerCase(Locale.ROOT).replace("inity", "")
                : text;
    }

    Set<String> names() {
        return members.keySet();
    }

    Stream<OptionValues> messages(String name) {
        return values(name, OptionValues.class);
    }

    Stream<String> strings(String name) {
        return values(name, String.class);
    }

    private <T> Stream<T> values(String name, Class<T> type) {
        return members.getOrDefault(name, List.of()).stream()
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Returns the member's values in Protobuf's text format. The entries of a map are sorted. */
    Stream<String> print(String name) {
        List<Object> values = members.get(name);
        Stream<String> texts = values.stream().map(value -> switch (value) {
            case OptionValues message -> message.print();
            case Literal(String text) -> text;
            default -> ProtoPrinter.quote(value.toString());
        });
        boolean isMap = values.stream()
                .allMatch(value -> value instanceof OptionValues entry
                        && Set.of("key", "value").containsAll(entry.names()));
        return isMap ? texts.sorted() : texts;
    }

    private String print() {
        return names().stream()
                .map(name -> {
                    List<String> values = print(name).toList();
                    return name + ": " + (values.size() == 1 ? values.getFirst() : values);
                })
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
