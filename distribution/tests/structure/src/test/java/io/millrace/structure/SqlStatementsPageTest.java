package io.millrace.structure;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks docs/reference/sql-statements.md against the grammar. */
class SqlStatementsPageTest {

    private static final Path PAGE = Path.of("../../../docs/reference/sql-statements.md");
    private static final Path GRAMMAR =
            Path.of("../../../streams-bundle/sql-grammar/src/main/antlr4/io/millrace/sql/grammar/Sql.g4");

    /** Matches words in capitals, except for the token of numeric literals. */
    private static final Pattern KEYWORD = Pattern.compile("\\b(?!NUMBER\\b)[A-Z]{2,}\\b");

    @Test
    void everyStatementHasASectionWithAllItsKeywords() throws IOException {
        List<Set<String>> sections = Stream.of(Files.readString(PAGE).split("\n## "))
                .map(SqlStatementsPageTest::keywords)
                .toList();
        String grammar = Files.readString(GRAMMAR);
        int start = grammar.indexOf("\nstatement\n");
        // Each alternative ends with a label.
        List<String> statements = List.of(
                grammar.substring(start, grammar.indexOf("\n    ;", start)).split("# \\w+"));
        assertThat(statements).hasSizeGreaterThan(30);
        assertThat(statements)
                .as("statements that the page lacks")
                .filteredOn(statement -> sections.stream().noneMatch(words -> words.containsAll(keywords(statement))))
                .isEmpty();
    }

    private static Set<String> keywords(String text) {
        return KEYWORD.matcher(text).results().map(MatchResult::group).collect(toSet());
    }
}
