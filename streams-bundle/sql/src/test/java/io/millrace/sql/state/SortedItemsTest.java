package io.millrace.sql.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Suite.SEEDED)
class SortedItemsTest {

    /** @param unusual one in how many items is long, and one in how many values differs from the others */
    @ParameterizedTest
    @ValueSource(ints = {2, 100, Integer.MAX_VALUE})
    void itBehavesAsATreeMapWhileItGrowsAndEmpties(int unusual) {
        Random random = new Random(Seed.get());
        SortedItems items = new SortedItems(State.FIRST);
        TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
        for (int round = 0; round < 2; round++) {
            while (expected.size() < 500) {
                byte[] item = item(random, unusual);
                byte[] value = {(byte) (random.nextInt(unusual) > 0 ? 0 : random.nextInt())};
                assertThat(items.put(item, value, null)).isEqualTo(expected.put(item, value));
                assertReadsAgree(items, expected, random);
            }
            while (!expected.isEmpty()) {
                byte[] item = item(random, unusual);
                if (random.nextBoolean() && expected.ceilingKey(item) != null) {
                    item = expected.ceilingKey(item);
                }
                assertThat(items.remove(item, null)).isEqualTo(expected.remove(item));
                assertReadsAgree(items, expected, random);
            }
        }
    }

    private static byte[] item(Random random, int unusual) {
        byte[] item = new byte[random.nextInt(3)];
        random.nextBytes(item);
        if (random.nextInt(unusual) > 0) {
            return item;
        }
        // These differ only around the end of their heads.
        int zeros = 5 + random.nextInt(4);
        byte[] longer = new byte[zeros + item.length];
        System.arraycopy(item, 0, longer, zeros, item.length);
        return longer;
    }

    private static void assertReadsAgree(SortedItems items, TreeMap<byte[], byte[]> expected, Random random) {
        byte[] from = item(random, 2);
        int limit = 1 + random.nextInt(100);
        assertThat(items.isEmpty()).isEqualTo(expected.isEmpty());
        assertThat(items.get(from)).isEqualTo(expected.get(from));
        assertThat(items.page(from, limit).stream()
                        .map(entry -> new Key(Store.key(entry.item(), entry.value())))
                        .toList())
                .isEqualTo(expected.tailMap(from).entrySet().stream()
                        .limit(limit)
                        .map(entry -> new Key(Store.key(entry.getKey(), entry.getValue())))
                        .toList());
    }
}
