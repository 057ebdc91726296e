package io.millrace.cli;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;

/**
 * Checks that a Kafka client reaches the intended cluster. Brokers advertise addresses that are valid on their own
 * host. Behind a tunnel or a mapped port, such an address can belong to another cluster on the client's host. All
 * methods block.
 */
final class ClusterIdentity {

    static final String ADVICE =
            "run the command on the server, forward its Kafka port to the same local port, or set advertised.listen on"
                    + " the server to an address that this host can reach";

    private ClusterIdentity() {}

    /** @throws IOException unless a client with these settings connects to the cluster with the expected id */
    static void requireClusterId(String expected, String url, Map<String, Object> settings) throws IOException {
        try (Admin admin = KafkaTarget.admin(settings)) {
            // The admin client sends this to an advertised address, like all later requests.
            String actual = KafkaResults.await(admin.describeCluster().clusterId());
            if (!expected.equals(actual)) {
                throw new IOException(url + " belongs to cluster " + expected + ", but from this host "
                        + settings.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG) + " connects to cluster " + actual
                        + ", so nothing was done; " + ADVICE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while checking the cluster id");
        }
    }

    /** @throws IOException if a plaintext broker advertises a loopback address that another local cluster uses */
    static void requireSameCluster(Address bootstrap) throws IOException {
        Optional<BrokerProbe.Cluster> expected = BrokerProbe.cluster(bootstrap);
        for (Address advertised : expected.map(BrokerProbe.Cluster::brokers).orElse(List.of())) {
            boolean isBootstrap = advertised.port() == bootstrap.port() && bootstrap.isLoopback();
            Optional<BrokerProbe.Cluster> actual =
                    advertised.isLoopback() && !isBootstrap ? BrokerProbe.cluster(advertised) : Optional.empty();
            if (actual.isPresent()
                    && !actual.get().id().equals(expected.orElseThrow().id())) {
                throw new IOException(bootstrap + " belongs to cluster "
                        + expected.orElseThrow().id() + " and advertises " + advertised
                        + ", which from this host connects to cluster "
                        + actual.get().id() + ", so nothing was done; " + ADVICE);
            }
        }
    }
}
