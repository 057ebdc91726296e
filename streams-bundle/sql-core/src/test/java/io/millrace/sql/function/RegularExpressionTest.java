package io.millrace.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Matcher;
import io.millrace.sql.type.SqlException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class RegularExpressionTest {

    private static final List<String> PATTERN_PARTS = List.of(
            "ab",
            "ab",
            "ba",
            "a",
            "&",
            ".",
            "^",
            "$",
            "|",
            "?",
            "*",
            "+",
            "{2}",
            "{0}",
            "(",
            ")",
            "(?:&|^)",
            "(a|bb)",
            "(ab)",
            "[ab]",
            "[^|(]",
            "\\w",
            "\\y",
            "\\(",
            "\ud83d\ude00");
    private static final List<String> TEXT_PARTS = List.of("ab", "a", "b", "&", " ", "(", "\ud83d\ude00");

    @Test
    void skippingToTheRequiredTextFindsTheSameMatchAsAFullSearch() {
        Random random = new Random(Seed.get());
        int matches = 0;
        for (int i = 0; i < 3000; i++) {
            String source = concat(random, PATTERN_PARTS, 5);
            RegularExpression regex;
            try {
                regex = new RegularExpression(source, false);
                regex.matcher("");
            } catch (SqlException _) {
                continue;
            }
            for (int j = 0; j < 10; j++) {
                String text = concat(random, TEXT_PARTS, 12);
                Matcher full = regex.matcher(text);
                Matcher skipping = regex.matcher(text);
                String expected = full.find() ? full.start() + " " + full.group() : "none";
                String actual = regex.findFirst(skipping, text) ? skipping.start() + " " + skipping.group() : "none";
                assertThat(actual).as("%s in %s", source, text).isEqualTo(expected);
                matches += expected.equals("none") ? 0 : 1;
            }
        }
        assertThat(matches).isGreaterThan(1000);
    }

    private static String concat(Random random, List<String> parts, int most) {
        return random.ints(1 + random.nextInt(most), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }
}
