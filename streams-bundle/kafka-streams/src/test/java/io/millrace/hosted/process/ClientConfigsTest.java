package io.millrace.hosted.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientConfigsTest {

    private static final Map<String, String> CLUSTER = Map.of("bootstrap.servers", "node:1", "sasl.mechanism", "PLAIN");
    private static final Map<String, Object> CLOUD =
            Map.of("bootstrap.servers", "a:9092,b:9092", "ssl.truststore.location", "/x", "acks", 1);

    private static ClientConfigs configs(String external) {
        return new ClientConfigs(CLUSTER, external, IllegalStateException::new);
    }

    @Test
    void theAddressAndAllCredentialsAreReplaced() {
        assertThat(configs(null).redirect(CLOUD))
                .isEqualTo(Map.of("bootstrap.servers", "node:1", "sasl.mechanism", "PLAIN", "acks", 1));
    }

    @Test
    void aSecondClusterIsRejectedButAnotherSpellingOfTheFirstIsNot() {
        ClientConfigs configs = configs(null);
        configs.redirect(CLOUD);

        assertThat(configs.isJobCluster(List.of("SSL://b:9092"))).isTrue();
        assertThat(configs.isJobCluster("node:1")).isTrue();
        assertThatThrownBy(() -> configs.isJobCluster("c:9092")).hasMessageContaining("external.bootstrap.servers");
    }

    @Test
    void aClientOfAnExternalClusterIsUnchanged() {
        ClientConfigs configs = configs("b:9092");

        assertThat(configs.redirect(CLOUD)).isEqualTo(CLOUD);
        assertThat(configs.isJobCluster("c:9092")).isTrue();
        assertThat(configs.isJobCluster("d:9092")).isTrue();
    }
}
