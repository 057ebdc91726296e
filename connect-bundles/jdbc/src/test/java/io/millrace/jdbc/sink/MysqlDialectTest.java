package io.millrace.jdbc.sink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MysqlDialectTest {

    @Test
    void namesGoToTheDriverInBackticks() {
        assertThat(MysqlDialect.withBackticks("INSERT INTO " + new TableName("a.b", "t") + " ("
                        + TableName.quote(List.of("path\\", "x\"`$1?")) + ") VALUES (?, ?)"))
                .isEqualTo("INSERT INTO `a.b`.`t` (`path\\`, `x\"``$1?`) VALUES (?, ?)");
    }
}
