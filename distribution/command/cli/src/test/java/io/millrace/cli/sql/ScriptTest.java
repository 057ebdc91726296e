package io.millrace.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTest {

    @Test
    void onlySemicolonsOutsideOfQuotesAndCommentsEndAStatement() {
        Script script = Script.of("-- a;\n"
                + "SELECT ';''', \";\", E'\\';''\\';', $x$;$$;$x$ /* /* ; */ ; */;;\n\n"
                + "SELECT date'\\', a$b$;\n"
                + "-- end");
        assertThat(script.statements())
                .containsExactly(
                        new Script.Statement("SELECT ';''', \";\", E'\\';''\\';', $x$;$$;$x$ /* /* ; */ ; */", 2),
                        new Script.Statement("SELECT date'\\', a$b$", 4));
        assertThat(script.complete()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "SELECT ';", "SELECT 1; /* ;", "SELECT $$;", "SELECT e'\\';", "SELECT 1 -- ;"})
    void anOpenStatementIsIncomplete(String text) {
        assertThat(Script.of(text).complete()).isFalse();
    }

    @Test
    void passwordsAreRecognizedInUrlsAndOptions() {
        assertThat(Script.mayHoldSecret("CREATE SOURCE s FROM 'postgresql://u:a/b c@host/db'"))
                .isTrue();
        assertThat(Script.mayHoldSecret("CREATE SINK s FROM v INTO 'x' WITH (\"connection.password\"\n= 'p')"))
                .isTrue();
        assertThat(Script.mayHoldSecret("SELECT * FROM t WHERE url = 'https://example.org'"))
                .isFalse();
    }
}
