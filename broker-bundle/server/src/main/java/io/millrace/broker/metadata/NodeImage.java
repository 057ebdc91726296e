package io.millrace.broker.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A node of the cluster as it registered. Immutable.
 *
 * @param epoch       of the registration, higher than that of any before it, of any node
 * @param incarnation which process it is: another one with every start
 * @param rack        where it stands, null if nobody said
 * @param logDirs     ids of its log folders
 * @param features    highest level it knows, by the feature's name
 * @param fenced      whether it has no lease, so that it leads nothing and is in no ISR
 */
public record NodeImage(int id, long epoch, Uuid incarnation, List<Address> addresses, String rack, List<Uuid> logDirs, Map<String, Short> features,
        boolean fenced) {

    /** Where it can be reached, by the listener's name. */
    public record Address(String listener, String host, int port) {
    }

    public NodeImage {
        addresses = List.copyOf(addresses);
        logDirs = List.copyOf(logDirs);
        features = Map.copyOf(features);
    }

    public Optional<Address> address(String listener) {
        return addresses.stream().filter(address -> address.listener().equals(listener)).findFirst();
    }

    NodeImage withFenced(boolean now) {
        return new NodeImage(id, epoch, incarnation, addresses, rack, logDirs, features, now);
    }
}
