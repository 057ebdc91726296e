package io.millrace.cdc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class TableTopicsTest {

    @Test
    void differentTablesGetDifferentValidTopicsWhenNamesAreEscaped() {
        Map<String, String> debezium = new HashMap<>(Map.of("topic.prefix", "src"));
        assertThat(TableTopics.topic(debezium, "public", "订单")).isEqualTo("src.public.__");
        TableTopics.configure(Map.of(TableTopics.ESCAPE, "true"), debezium);
        assertThat(TableTopics.topic(debezium, "public", "订单_x")).isEqualTo("src.public._u8ba2_u5355_x");
        Random random = new Random(Seed.get());
        Map<String, List<String>> tables = new HashMap<>();
        for (int i = 0; i < 5_000; i++) {
            List<String> table = List.of(name(random), name(random));
            String topic = TableTopics.topic(debezium, table.getFirst(), table.getLast());
            assertThat(tables.computeIfAbsent(topic, _ -> table)).as(topic).isEqualTo(table);
        }
    }

    private static String name(Random random) {
        List<String> parts = List.of("_", "u", "002e", ".", "_u002e", "ö", "a", "😀");
        return random.ints(1 + random.nextInt(3), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }
}
