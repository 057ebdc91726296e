package io.millrace.sql.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class SortedItemsTest {

    @Test
    void itBehavesAsATreeMapWhileItGrowsAndEmpties() {
        Random random = new Random(Seed.get());
        SortedItems items = new SortedItems();
        TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
        for (int round = 0; round < 2; round++) {
            while (expected.size() < 500) {
                byte[] item = item(random);
                byte[] value = new byte[1];
                assertThat(items.put(item, value)).isSameAs(expected.put(item, value));
                assertReadsAgree(items, expected, random);
            }
            while (!expected.isEmpty()) {
                byte[] item = item(random);
                if (random.nextBoolean() && expected.ceilingKey(item) != null) {
                    item = expected.ceilingKey(item);
                }
                assertThat(items.remove(item)).isSameAs(expected.remove(item));
                assertReadsAgree(items, expected, random);
            }
        }
    }

    private static byte[] item(Random random) {
        byte[] item = new byte[random.nextInt(3)];
        random.nextBytes(item);
        if (random.nextBoolean()) {
            return item;
        }
        // These differ only after their first eight bytes.
        byte[] longer = new byte[Long.BYTES + item.length];
        System.arraycopy(item, 0, longer, Long.BYTES, item.length);
        return longer;
    }

    private static void assertReadsAgree(SortedItems items, TreeMap<byte[], byte[]> expected, Random random) {
        byte[] from = item(random);
        int limit = 1 + random.nextInt(100);
        assertThat(items.isEmpty()).isEqualTo(expected.isEmpty());
        assertThat(items.get(from)).isSameAs(expected.get(from));
        assertThat(items.page(from, limit).stream().map(State.Entry::value).toList())
                .isEqualTo(expected.tailMap(from).entrySet().stream()
                        .limit(limit)
                        .map(Map.Entry::getValue)
                        .toList());
    }
}
