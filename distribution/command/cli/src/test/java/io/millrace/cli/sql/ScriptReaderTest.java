package io.millrace.cli.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.sql.Script.Statement;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptReaderTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void marksAndLineEndsAreDataOnlyInsideQuotes(String encoding) throws IOException {
        String script = "\ufeff-- cities\rSELECT 'a\r\ufeffb\r\n';\ufeffSELECT 2;\r\n\ufeff-- end\rSELECT\n\ufeff3";
        assertThat(reader(script.getBytes(encoding)).next())
                .containsExactly(
                        new Statement("SELECT 'a\r\ufeffb\r\n'", 2),
                        new Statement("SELECT 2", 4),
                        new Statement("SELECT\n 3", 6));
    }

    @Test
    void anotherEncodingIsRefusedBeforeTheFirstStatementRuns() throws IOException {
        ScriptReader script = reader("SELECT 1;\r\nSELECT 'Z\u00fcrich';".getBytes(ISO_8859_1));
        assertThatThrownBy(script::next).hasMessageStartingWith("a.sql: line 2 is not UTF-8");
    }

    @Test
    void aLargeScriptArrivesInPartsWithWholeStatements() throws IOException {
        List<Statement> expected = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (int i = 0, line = 1; i < 3000; i++) {
            int lines = i == 1500 ? 300_000 : 100;
            expected.add(new Statement("SELECT '" + (i + ";--\n").repeat(lines) + "'", line));
            text.append(expected.getLast().text()).append("; -- ;\n");
            line += lines + 1;
        }
        ScriptReader script = reader(text.toString().getBytes(UTF_8));
        List<Statement> found = new ArrayList<>(script.next());
        assertThat(found).hasSizeLessThan(1500);
        for (List<Statement> part = script.next(); part != null; part = script.next()) {
            found.addAll(part);
        }
        assertThat(found).isEqualTo(expected);
    }

    private static ScriptReader reader(byte[] script) throws IOException {
        return new ScriptReader(new ByteArrayInputStream(script), "a.sql");
    }
}
