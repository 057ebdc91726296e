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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            "{1,2}",
            "{",
            "([^&]*)",
            "(b+)?",
            "(a?|)",
            "(a*)",
            "[[:upper:]]",
            "\\s",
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
    private static final List<String> TEXT_PARTS =
            List.of("ab", "a", "b", "B", "&", " ", "\n", "(", "{", "\ud83d\ude00");

    @Test
    void theShortcutsFindTheSameMatchAsAFullSearchByRe2() {
        Random random = new Random(Seed.get());
        int matches = 0;
        for (int i = 0; i < 3000; i++) {
            String source = concat(random, PATTERN_PARTS, 5);
            RegularExpression regex;
            try {
                regex = new RegularExpression(source, i % 4 == 0);
                regex.matcher("");
            } catch (SqlException _) {
                continue;
            }
            for (int j = 0; j < 20; j++) {
                if (j == 5) {
                    regex.prepareOnePass();
                }
                String text = concat(random, TEXT_PARTS, 12);
                Matcher full = regex.matcher(text);
                List<String> expected = full.find() ? RegularExpression.groups(full) : null;
                assertThat(regex.firstMatch(text)).as("%s in %s", source, text).isEqualTo(expected);
                assertThat(regex.isFoundIn(text)).as("%s in %s", source, text).isEqualTo(expected != null);
                matches += expected == null ? 0 : 1;
            }
        }
        assertThat(matches).isGreaterThan(1000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "(?:&|^)id=([^&]*) true",
                "^(\\w+)@([a-z]+)(\\.com|\\.org)?$ true",
                "\\d{4}-\\d{1,2} true",
                "a*b?a false",
                "a*^ false",
                "(ab)+ false",
                "a+? false",
                "\\ya false",
                "é false",
                "(a|b)(a|b)(a|b)(a|b)(a|b) false"
            })
    void onlyAnExpressionThatNeedsNoBacktrackingIsMatchedInOnePass(String source, boolean expected) {
        assertThat(new RegularExpression(source, false).prepareOnePass()).isEqualTo(expected);
    }

    private static String concat(Random random, List<String> parts, int most) {
        return random.ints(1 + random.nextInt(most), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }
}
