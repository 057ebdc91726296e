package io.millrace.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeveralNodesTest {

    @ParameterizedTest
    @ValueSource(ints = {8083, 9091, 9093, 9094, 9095, 9100})
    void noTwoNodesGetTheSamePort(int http) {
        int step = SeveralNodes.step(9092, http);
        List<Integer> ports = IntStream.range(0, Demo.MOST_NODES)
                .boxed()
                .flatMap(node -> List.of(9092 + node * step, http + node * step).stream())
                .toList();
        assertThat(ports).doesNotHaveDuplicates();
    }
}
