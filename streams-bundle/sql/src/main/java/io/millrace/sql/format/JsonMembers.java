package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds some members of a JSON object without parsing the others, which is most of the cost of a view. Of the others it
 * checks only that quotes and brackets are balanced. For one thread.
 */
final class JsonMembers {

    private static final int REMEMBERED_MEMBERS = 64;
    private static final int REMEMBERED_NAME_BYTES = 128;

    private final byte[][] names;
    /** The indexes of the names that also match in another case. */
    private final Map<String, Integer> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final Map<String, Integer> aliases = new HashMap<>();
    /** The ranges of the values of such matches, and their number. */
    private final int[] otherStarts;

    private final int[] otherEnds;
    private final int[] otherCounts;

    /** By position: the bytes from the opening quote of a name to its value. */
    private final byte[][] lastNames = new byte[REMEMBERED_MEMBERS][];

    private final int[] lastIndexes = new int[REMEMBERED_MEMBERS];
    private final int[] starts;
    private final int[] ends;
    private byte[] json;
    private int limit;
    private int count;

    /** @param names distinct; null for an index that is not a member */
    JsonMembers(List<String> names) {
        this(names, _ -> false);
    }

    JsonMembers(List<String> names, Predicate<String> ignoresCase) {
        IntStream.range(0, names.size())
                .filter(i -> names.get(i) != null && ignoresCase.test(names.get(i)))
                .forEach(i -> anyCase.put(names.get(i), i));
        otherStarts = new int[names.size()];
        otherEnds = new int[names.size()];
        otherCounts = new int[names.size()];
        this.names = names.stream()
                .map(name -> name == null ? null : name.getBytes(UTF_8))
                .toArray(byte[][]::new);
        starts = new int[names.size()];
        ends = new int[names.size()];
    }

    /** Lets another member stand in for one that is missing. Call it before the first scan. */
    void alias(String name, int index) {
        aliases.put(name, index);
    }

    /** @throws SqlException if the range is not an object */
    void scan(byte[] bytes, int from, int to) {
        json = bytes;
        limit = to;
        count = 0;
        Arrays.fill(starts, -1);
        int at = expect(skipSpace(from), '{');
        boolean more = peek(at) != '}';
        boolean otherCase = false;
        while (more) {
            // The records of a topic mostly have the same members in the same order.
            byte[] last = count < REMEMBERED_MEMBERS ? lastNames[count] : null;
            int index;
            if (last != null && JsonBytes.startsWith(bytes, at, to, last)) {
                index = lastIndexes[count];
                at += last.length;
            } else {
                if (peek(at) != '"') {
                    throw malformed();
                }
                int nameEnd = skipString(at);
                index = indexOf(at, nameEnd);
                int end = expect(skipSpace(nameEnd), ':');
                remember(at, end, index);
                at = end;
            }
            int start = skipSpace(at);
            int end = skipValue(start);
            if (index >= 0) {
                starts[index] = start;
                ends[index] = end;
            } else if (index < -1) {
                if (!otherCase) {
                    Arrays.fill(otherCounts, 0);
                    otherCase = true;
                }
                otherStarts[-2 - index] = start;
                otherEnds[-2 - index] = end;
                otherCounts[-2 - index]++;
            }
            count++;
            at = skipSpace(end);
            more = peek(at) == ',';
            at = more ? skipSpace(at + 1) : at;
        }
        if (expect(at, '}') != limit) {
            throw malformed();
        }
        if (otherCase) {
            fillFromOtherCase();
        }
    }

    private void fillFromOtherCase() {
        for (int i = 0; i < starts.length; i++) {
            if (starts[i] < 0 && otherCounts[i] > 1) {
                throw SqlState.AMBIGUOUS_COLUMN.error("several of its fields match column "
                        + new String(names[i], UTF_8) + "; declare the column with a field's name in double quotes");
            } else if (starts[i] < 0 && otherCounts[i] == 1) {
                starts[i] = otherStarts[i];
                ends[i] = otherEnds[i];
            }
        }
    }

    /** The number of all members. */
    int count() {
        return count;
    }

    /** Returns -1 if the member is missing. */
    int start(int index) {
        return starts[index];
    }

    int end(int index) {
        return ends[index];
    }

    boolean isObject(int index) {
        return starts[index] >= 0 && json[starts[index]] == '{';
    }

    private void remember(int start, int end, int index) {
        if (count < REMEMBERED_MEMBERS && end - start <= REMEMBERED_NAME_BYTES) {
            lastIndexes[count] = index;
            lastNames[count] = Arrays.copyOfRange(json, start, end);
        }
    }

    /** Returns -1 for no match, and -2 minus the index for a match in another case or of an alias. */
    private int indexOf(int start, int end) {
        int exact = exactIndexOf(start, end);
        Map<String, Integer> others = aliases.isEmpty() ? anyCase : aliases;
        return exact >= 0 || others.isEmpty()
                ? exact
                : -2 - others.getOrDefault(JsonValues.string(json, start, end), -1);
    }

    private int exactIndexOf(int start, int end) {
        int length = end - start - 2;
        for (int i = 0; i < names.length; i++) {
            byte[] name = names[i];
            if (name != null && name.length == length && Arrays.equals(name, 0, length, json, start + 1, end - 1)) {
                return i;
            }
        }
        for (int at = start + 1; at < end - 1; at++) {
            if (json[at] == '\\') {
                byte[] unescaped = JsonValues.string(json, start, end).getBytes(UTF_8);
                return IntStream.range(0, names.length)
                        .filter(i -> Arrays.equals(names[i], unescaped))
                        .findFirst()
                        .orElse(-1);
            }
        }
        return -1;
    }

    private int skipValue(int start) {
        int first = peek(start);
        if (first == '"') {
            return skipString(start);
        }
        int at = start;
        if (first == '{' || first == '[') {
            int depth = 0;
            do {
                int next = peek(at);
                depth += next == '{' || next == '[' ? 1 : next == '}' || next == ']' ? -1 : 0;
                at = next == '"' ? skipString(at) : at + 1;
            } while (depth > 0);
            return at;
        }
        at = JsonBytes.endOfLiteral(json, start, limit);
        if (at == start) {
            throw malformed();
        }
        return at;
    }

    private int skipString(int start) {
        int at = JsonBytes.nextQuoteOrBackslash(json, start + 1, limit);
        for (; at < limit; at = JsonBytes.nextQuoteOrBackslash(json, at + 2, limit)) {
            if (json[at] == '"') {
                return at + 1;
            }
        }
        throw malformed();
    }

    private int skipSpace(int from) {
        int at = from;
        while (at < limit
                && json[at] <= ' '
                && (json[at] == ' ' || json[at] == '\n' || json[at] == '\r' || json[at] == '\t')) {
            at++;
        }
        return at;
    }

    private int expect(int at, char wanted) {
        if (peek(at) != wanted) {
            throw malformed();
        }
        return skipSpace(at + 1);
    }

    private int peek(int at) {
        if (at >= limit) {
            throw malformed();
        }
        return json[at];
    }

    private static SqlException malformed() {
        return SqlState.INVALID_TEXT_REPRESENTATION.error("it is not a JSON object");
    }
}
