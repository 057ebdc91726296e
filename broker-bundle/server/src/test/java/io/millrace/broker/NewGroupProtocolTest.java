package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewGroupProtocolTest {

    @Test
    void aConsumerThatRequestsTheConsumerProtocolGetsAFatalError(@TempDir Path data) throws Exception {
        try (BrokerServer broker = BrokerServer.start(BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0")));
                WireClient wire = new WireClient(broker.advertised());
                KafkaConsumer<String, String> java = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.advertised(),
                                "group.id",
                                "billing",
                                "group.protocol",
                                "consumer"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            // The only error after which librdkafka gives up.
            ConsumerGroupHeartbeatResponseData response = (ConsumerGroupHeartbeatResponseData) wire.call(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, new ConsumerGroupHeartbeatRequestData().setGroupId("billing"));
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);

            java.subscribe(List.of("orders"));
            assertThatThrownBy(() -> java.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(UnsupportedVersionException.class)
                    .hasMessageContaining("Set group.protocol=classic");
        }
    }
}
