package io.millrace.sql.type;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** A strict JSON parser. It builds the tree of a jsonb value, or cuts a json value into its verbatim parts. */
public final class JsonReader {

    static final int MAX_DEPTH = 500;
    private static final int MAX_NODES = 1 << 20;

    private final String text;
    private int at;
    private long nodes;

    private JsonReader(String text) {
        this.text = text;
    }

    /** Returns the text, which must be JSON. */
    static String validate(String text) {
        tree(text);
        return text;
    }

    static Object tree(String text) {
        JsonReader reader = new JsonReader(text);
        Object tree = reader.value(0);
        reader.skipSpace();
        if (reader.at < text.length()) {
            throw reader.invalid();
        }
        return tree;
    }

    /** Returns the keys and verbatim values of valid JSON, in order and with duplicates; null if it is no object. */
    public static List<Map.Entry<String, String>> members(String json) {
        JsonReader reader = new JsonReader(json);
        if (!reader.accept('{')) {
            return null;
        }
        List<Map.Entry<String, String>> members = new ArrayList<>();
        reader.items('}', () -> members.add(Map.entry(reader.key(), reader.verbatim())));
        return members;
    }

    /** Returns the verbatim elements of valid JSON; null if it is no array. */
    public static List<String> elements(String json) {
        JsonReader reader = new JsonReader(json);
        if (!reader.accept('[')) {
            return null;
        }
        List<String> elements = new ArrayList<>();
        reader.items(']', () -> elements.add(reader.verbatim()));
        return elements;
    }

    private String verbatim() {
        skipSpace();
        int start = at;
        value(0);
        return text.substring(start, at);
    }

    private Object value(int depth) {
        // A node takes many times the memory of its text.
        if (++nodes > MAX_NODES) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("JSON has more than " + MAX_NODES + " elements");
        }
        if (depth > MAX_DEPTH) {
            throw Jsonb.tooDeep();
        }
        if (accept('{')) {
            Map<String, Object> object = Jsonb.newObject();
            items('}', () -> object.put(key(), value(depth + 1)));
            return object;
        }
        if (accept('[')) {
            List<Object> array = new ArrayList<>();
            items(']', () -> array.add(value(depth + 1)));
            return array;
        }
        if (accept('"')) {
            return string();
        }
        if (acceptWord("null")) {
            return null;
        }
        if (acceptWord("true")) {
            return true;
        }
        return acceptWord("false") ? (Object) false : number();
    }

    private void items(char end, Runnable item) {
        if (!accept(end)) {
            do {
                item.run();
            } while (accept(','));
            expect(end);
        }
    }

    private String key() {
        expect('"');
        String key = string();
        expect(':');
        return key;
    }

    private BigDecimal number() {
        int start = at;
        acceptWord("-");
        if (!acceptWord("0")) {
            digits();
        }
        if (acceptWord(".")) {
            digits();
        }
        if (acceptWord("e") || acceptWord("E")) {
            if (!acceptWord("+")) {
                acceptWord("-");
            }
            digits();
        }
        BigDecimal number = Numbers.parseNumeric(text.substring(start, at));
        nodes += number.precision() / 16;
        return number;
    }

    private void digits() {
        int start = at;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        if (at == start) {
            throw invalid();
        }
    }

    private String string() {
        StringBuilder out = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            if (c < ' ') {
                throw invalid();
            }
            if (c != '\\') {
                out.append(c);
            } else if (acceptWord("u")) {
                unicode(out);
            } else {
                int escape = "\"\\/bfnrt".indexOf(next());
                if (escape < 0) {
                    throw invalid();
                }
                out.append("\"\\/\b\f\n\r\t".charAt(escape));
            }
        }
        return out.toString();
    }

    private void unicode(StringBuilder out) {
        char first = hex();
        if (first == 0) {
            throw SqlState.UNTRANSLATABLE_CHARACTER.error(
                    "unsupported Unicode escape sequence: text cannot hold the character 0");
        }
        out.append(first);
        if (Character.isSurrogate(first)) {
            char second = acceptWord("\\u") ? hex() : 0;
            if (!Character.isSurrogatePair(first, second)) {
                throw invalid();
            }
            out.append(second);
        }
    }

    private char hex() {
        int code = 0;
        for (int i = 0; i < 4; i++) {
            char digit = next();
            if (!HexFormat.isHexDigit(digit)) {
                throw invalid();
            }
            code = code * 16 + HexFormat.fromHexDigit(digit);
        }
        return (char) code;
    }

    private char next() {
        if (at >= text.length()) {
            throw invalid();
        }
        return text.charAt(at++);
    }

    private boolean acceptWord(String word) {
        boolean found = text.startsWith(word, at);
        at += found ? word.length() : 0;
        return found;
    }

    private boolean accept(char c) {
        skipSpace();
        boolean found = at < text.length() && text.charAt(at) == c;
        at += found ? 1 : 0;
        return found;
    }

    private void expect(char c) {
        if (!accept(c)) {
            throw invalid();
        }
    }

    private void skipSpace() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private SqlException invalid() {
        return SqlState.INVALID_TEXT_REPRESENTATION.error(
                "invalid input syntax for type json at character " + (at + 1));
    }
}
