package io.millrace.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates texts from a grammar in a test resource. */
public final class RandomText {

    private static final Pattern RULE = Pattern.compile("(\\w+)( =|:) (.*)");
    private static final Pattern REFERENCE = Pattern.compile("<([a-z]+)>");

    private final Map<String, List<String>> constants = new HashMap<>();
    private final Map<String, List<String>> compounds = new HashMap<>();
    private final Random random;

    public RandomText(String resource, Random random) {
        this.random = random;
        for (String line : read(resource).lines().toList()) {
            Matcher rule = RULE.matcher(line);
            if (rule.matches()) {
                (rule.group(2).equals(":") ? compounds : constants)
                        .computeIfAbsent(rule.group(1), _ -> new ArrayList<>())
                        .addAll(List.of(rule.group(3).split(" ; ")));
            }
        }
    }

    static String read(String resource) {
        try (InputStream in = RandomText.class.getResourceAsStream("/" + resource)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param depth how many compound forms may be nested */
    public String next(int depth) {
        return plain(nextMarked(depth));
    }

    /** Like {@link #next}, with guillemets around each constant that stands where a compound form could. */
    String nextMarked(int depth) {
        return expand("top", depth);
    }

    static String plain(String marked) {
        return marked.replace("«", "").replace("»", "");
    }

    private String expand(String name, int depth) {
        boolean compound = compounds.containsKey(name)
                && (!constants.containsKey(name) || (depth > 0 && random.nextInt(depth + 2) > 0));
        List<String> forms = (compound ? compounds : constants).get(name);
        String form = forms.get(random.nextInt(forms.size()));
        int below = REFERENCE.matcher(form).matches() && random.nextInt(8) > 0 ? depth : depth - 1;
        boolean marked = form.equals("<small>::int2")
                || name.matches("small|document")
                || (!compound && (compounds.containsKey(name) || form.startsWith("null::")));
        String text = REFERENCE.matcher(form).replaceAll(reference -> {
            String part = expand(reference.group(1), below);
            boolean inString =
                    form.chars().limit(reference.start()).filter(c -> c == '\'').count() % 2 == 1;
            return Matcher.quoteReplacement(inString ? plain(part) : part);
        });
        return marked ? "«" + text + "»" : text;
    }
}
