package io.millrace.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.junit.jupiter.api.Test;

class SinkGroupTest {

    @Test
    void anyConnectorNameYieldsValidGroupInstanceIds() {
        List<String> names = Stream.of(
                        "orders-0", "my orders-0", "my_orders-0", "Bücher-0", "<i>-0", "n".repeat(300) + "-0")
                .map(SinkGroup::instance)
                .toList();
        assertThat(names).doesNotHaveDuplicates().allSatisfy(JoinGroupRequest::validateGroupInstanceId);
        assertThat(names.getFirst()).isEqualTo("orders-0");
    }
}
