package io.millrace.cdc.copy.postgres.schema;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeywordsTest {
    @Test
    void onlyAColumnThatLaterVersionsTakeForAKeywordIsQuoted() {
        String others =
                " AND 'it''s system_user' <> \"a system_user\" AND \"system_user\" <> SYSTEM_USER || system_user_id";

        assertThat(Keywords.quote("(system_user <> '$1')" + others)).isEqualTo("(\"system_user\" <> '$1')" + others);
    }

    @Test
    void quotesAroundNewKeywordsAreNoDifferenceOutsideStrings() {
        assertThat(Keywords.areEqual(
                        "p(json text, system_user public.json_value)",
                        "p(IN \"json\" text, \"system_user\" public.\"json_value\")"))
                .isTrue();
        assertThat(Keywords.areEqual("'json'", "'\"json\"'")).isFalse();
    }
}
