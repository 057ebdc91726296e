package io.millrace.broker.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A registered node. Immutable.
 *
 * @param epoch the broker epoch, higher than that of any earlier registration of any node
 * @param incarnation the id of the process, new with every start
 * @param rack its rack; null if not configured
 * @param logDirs the ids of its log directories
 * @param features the highest level that it supports, by feature name
 * @param fenced whether it has no lease, so that it leads no partition and is in no ISR
 */
public record NodeImage(
        int id,
        long epoch,
        Uuid incarnation,
        List<Address> addresses,
        String rack,
        List<Uuid> logDirs,
        Map<String, Short> features,
        boolean fenced) {

    /** The advertised address of one listener. */
    public record Address(String listener, String host, int port) {}

    public NodeImage {
        addresses = List.copyOf(addresses);
        logDirs = List.copyOf(logDirs);
        features = Map.copyOf(features);
    }

    public Optional<Address> address(String listener) {
        return addresses.stream()
                .filter(address -> address.listener().equals(listener))
                .findFirst();
    }

    NodeImage withFenced(boolean isFenced) {
        return new NodeImage(id, epoch, incarnation, addresses, rack, logDirs, features, isFenced);
    }
}
