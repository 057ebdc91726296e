package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.RequestPermissionsTest.Row;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A response with a field that its version lacks cannot be serialized, and the broker closes the connection instead.
 * Only older clients would notice, so this test sends every request in every version.
 */
class EveryVersionTest {

    @TempDir
    Path data;

    @Test
    void everyRequestIsAnsweredInEveryVersionThatIsAdvertised() throws Exception {
        List<String> answered = new ArrayList<>();
        List<String> unanswered = new ArrayList<>();
        try (BrokerServer broker = BrokerServer.start(
                BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0", "group.initial.rebalance.delay.ms", "0")))) {
            new TestClients(broker).createTopic("orders", 1, Map.of());
            ApiVersionsResponseData served = served(broker);
            for (Row row : RequestPermissionsTest.rows()
                    .filter(candidate -> served.apiKeys().find(candidate.api().id) != null)
                    .toList()) {
                ApiVersion versions = served.apiKeys().find(row.api().id);
                for (short version = versions.minVersion(); version <= versions.maxVersion(); version++) {
                    if (canBeSerialized(row, version)) {
                        (isAnswered(broker, row, version) ? answered : unanswered).add(row.api() + " v" + version);
                    }
                }
            }
        }
        assertThat(unanswered).isEmpty();
        assertThat(answered).contains("DESCRIBE_QUORUM v0", "METADATA v1", "OFFSET_COMMIT v2");
    }

    private static boolean canBeSerialized(Row row, short version) {
        try {
            MessageUtil.toByteBufferAccessor(row.request(), version);
            return version >= row.api().oldestVersion();
        } catch (RuntimeException _) {
            // The request has a field or a null that this version does not support.
            return false;
        }
    }

    private static boolean isAnswered(BrokerServer broker, Row row, short version) throws IOException {
        try (WireClient client = new WireClient(broker.advertised())) {
            client.call(row.api(), version, row.request());
            return true;
        } catch (EOFException _) {
            return false;
        }
    }

    private static ApiVersionsResponseData served(BrokerServer broker) throws IOException {
        try (WireClient client = new WireClient(broker.advertised())) {
            return (ApiVersionsResponseData) client.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
        }
    }
}
