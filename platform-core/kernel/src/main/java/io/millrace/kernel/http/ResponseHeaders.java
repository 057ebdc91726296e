package io.millrace.kernel.http;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The headers that {@code response.http.headers.config} adds to every response (KIP-577). Immutable. */
final class ResponseHeaders {

    static final String KEY = "response.http.headers.config";

    private static final Pattern COMMA_OUTSIDE_QUOTES = Pattern.compile(",(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)");
    private static final Pattern RULE = Pattern.compile("(?i)(set|add)(Date)?\\s+([\\w!#$%&'*+.^`|~-]+)\\s*:\\s*(.*)");
    private static final DateTimeFormatter HTTP_DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    /** @param isDate whether the value is a number of milliseconds from now */
    private record Rule(boolean replaces, boolean isDate, String name, String value) {}

    private final List<Rule> rules = new ArrayList<>();

    /** @throws IOException naming the rule that is malformed */
    ResponseHeaders(String config) throws IOException {
        for (String entry : config.isBlank() ? new String[0] : COMMA_OUTSIDE_QUOTES.split(config)) {
            Matcher rule =
                    RULE.matcher(entry.strip().replaceFirst("^\"(.*)\"$", "$1").strip());
            if (!rule.matches() || rule.group(2) != null && !rule.group(4).matches("-?\\d{1,15}")) {
                throw new IOException(KEY + ": '" + entry.strip() + "' is not a rule such as 'set NAME: VALUE';"
                        + " the actions are set and add, and setDate and addDate with milliseconds");
            }
            rules.add(new Rule(
                    rule.group(1).equalsIgnoreCase("set"), rule.group(2) != null, rule.group(3), rule.group(4)));
        }
    }

    void addTo(Headers headers, Instant now) {
        for (Rule rule : rules) {
            String value =
                    rule.isDate() ? HTTP_DATE.format(now.plusMillis(Long.parseLong(rule.value()))) : rule.value();
            if (rule.replaces()) {
                headers.set(rule.name(), value);
            } else {
                headers.add(rule.name(), value);
            }
        }
    }
}
