package io.millrace.cdc.copy.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.sql.Engine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"greatest(`a`,`b`)|least(`a`,`b`)", "((`a` > 0) or (`b` > 0))|((`a` > 0) and (`b` > 0))"})
    void twoVersionsOfOneServerMustAgreeOnFunctionsAndConjunctions(String first, String second) {
        Inventory inventory = new Inventory(Engine.MYSQL);
        inventory.database = "shop";
        Spelling spelling = new Spelling(inventory, inventory, false, true);

        assertThat(spelling.expression(first))
                .isEqualTo(spelling.expression("(" + first + ")"))
                .isNotEqualTo(spelling.expression(second));
    }
}
