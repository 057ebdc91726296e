package io.millrace.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parse.RenamedText;
import io.millrace.sql.type.RelationName;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RenamedTextTest {

    private static String renamed(String text) {
        return RenamedText.of(
                text,
                Map.of(
                        RelationName.of("t"),
                        RelationName.of("u"),
                        new RelationName("s", "x"),
                        new RelationName("r", "x")));
    }

    @Test
    void aRelationKeepsItsOldNameAsAnAlias() {
        assertThat(renamed("SELECT '😀t', t, public.t.t FROM\"t\"JOIN t a ON true"))
                .isEqualTo("SELECT '😀t', t, t.t FROM u  AS t JOIN u a ON true");
        assertThat(renamed("SELECT t.a FROM tumble(t, t, '1 s')"))
                .isEqualTo("SELECT t.a FROM tumble(u, t, '1 s') AS t");
        assertThat(renamed("SELECT 1 FROM TABLE(hop(TABLE t, DESCRIPTOR(t), '1 s', '2 s')) w"))
                .isEqualTo("SELECT 1 FROM TABLE(hop(TABLE u, DESCRIPTOR(t), '1 s', '2 s')) w");
        assertThat(renamed("SELECT s.x.a, x.b FROM s.x")).isEqualTo("SELECT r.x.a, x.b FROM r.x");
    }

    @Test
    void withQueriesAreNeitherRenamedNorCaptured() {
        assertThat(renamed("WITH t AS (TABLE t) TABLE t")).isEqualTo("WITH t AS (TABLE u) TABLE t");
        assertThat(renamed("WITH u AS (SELECT 1) TABLE t")).isEqualTo("WITH u AS (SELECT 1) TABLE public.u");
    }

    @Test
    void aSinkKeepsItsTable() {
        assertThat(renamed("CREATE SINK k FROM t INTO 'url'")).isEqualTo("CREATE SINK k FROM u INTO 'url' TABLE t");
        assertThat(renamed("CREATE SINK t FROM v INTO 'url' TABLE t"))
                .isEqualTo("CREATE SINK u FROM v INTO 'url' TABLE t");
    }
}
