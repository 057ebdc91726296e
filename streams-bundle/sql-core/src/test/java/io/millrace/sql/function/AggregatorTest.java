package io.millrace.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** The accumulators of one-time queries, which are compared with PostgreSQL, are the reference for those that retract. */
@Tag(Suite.SEEDED)
class AggregatorTest {

    @org.junit.jupiter.params.ParameterizedTest
    @org.junit.jupiter.params.provider.CsvSource(delimiter = '|', textBlock = """
        count(any)        | int8     | int4     | 1;2;2
        sum(int4)         | int8     | int4     | 1;-2;2147483647
        avg(int8)         | numeric  | int8     | 1;2;9223372036854775807
        sum(numeric)      | numeric  | numeric  | 1;2.50;0.001
        var_samp(numeric) | numeric  | numeric  | 1;2.50;0.001
        sum(float8)       | float8   | float8   | 0.5;3;Infinity;NaN
        avg(interval)     | interval | interval | 1 mon;2 days;3 s
        bool_and(bool)    | bool     | bool     | t;t;f
        max(text)         | text     | text     | a;b;€
        min(numeric)      | numeric  | numeric  | 1.5;2;-3
        """)
    void retractedRowsLeaveNoTraceInAnyOrderAndAcrossStoredState(
            String function, String result, String argument, String texts) {
        SqlType type = SqlType.parse(argument);
        List<Object> values =
                Exprs.map(List.of(texts.split(";")), text -> TextFormat.parse(type, text, ZoneOffset.UTC));
        Random random = new Random(Seed.get());
        for (int round = 0; round < 40; round++) {
            AggregateCall call = new AggregateCall(
                    function,
                    List.of(new Expr.Column(0, type)),
                    round % 2 == 0,
                    Expr.TRUE,
                    List.of(),
                    SqlType.parse(result));
            Aggregator aggregator = Aggregator.of(call, true);
            Accumulator expected = Aggregator.of(call, false).create();
            List<Map.Entry<Object, Long>> changes = new ArrayList<>();
            for (int i = random.nextInt(8); i > 0; i--) {
                Object value = values.get(random.nextInt(values.size()));
                changes.add(Map.entry(value, 1L));
                if (random.nextBoolean()) {
                    changes.add(Map.entry(value, -1L));
                } else {
                    expected.add(new Object[] {value}, 1);
                }
            }
            Collections.shuffle(changes, random);
            Accumulator actual = aggregator.create();
            for (Map.Entry<Object, Long> change : changes) {
                byte[] stored = RowCodec.encode(actual.state().toArray());
                actual = aggregator.create();
                actual.add(aggregator.arguments(new Object[] {change.getKey()}), change.getValue());
                actual.merge(Arrays.asList(RowCodec.decode(stored)));
            }
            assertThat(actual.result()).as("%s", changes).isEqualTo(expected.result());
        }
    }
}
