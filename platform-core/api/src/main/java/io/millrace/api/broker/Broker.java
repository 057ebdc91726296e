package io.millrace.api.broker;

import java.util.Map;
import java.util.Optional;

/**
 * This node's broker. Registered as a service once it accepts connections, and unregistered before it stops to. Thread-safe; nothing blocks but
 * {@link #join}.
 */
public interface Broker {

    /**
     * With this {@code fetch.max.wait.ms}, a consumer in this process allows the broker to hold its fetches for up to 15 seconds once it has been idle
     * for a while. New records, a metadata change and any other request on the connection end such a fetch at once. The consumer must send such a
     * request after it seeks, resumes or gains a partition. For earlier releases and for Kafka it is an ordinary value.
     */
    int EXTENSIBLE_FETCH_WAIT_MS = 499;

    /**
     * Where clients in this process connect: {@code host:port}. The broker tells them nothing but this address, and keeps them out of limits that
     * are meant for all clients. It is another one after every start.
     */
    String bootstrapServers();

    /** Whether this is a cluster that others run and use, too: what is there and is not the platform's own is to be left alone. */
    default boolean isForeign() {
        return false;
    }

    /**
     * All that a client in this process is made with to reach the broker: its address, and where clients have to log in, how this one does. It may hold a secret
     * of this process, so nobody is to be shown it.
     *
     * @param principal as whom the client works, as access rules have it: {@code Connector:NAME}, {@code Job:NAME}, or {@code Platform:NAME} for what the platform
     *                  does for itself; or the {@link Identity#login} of a caller elsewhere
     */
    default Map<String, String> clientSettings(String principal) {
        return Map.of("bootstrap.servers", bootstrapServers());
    }

    /** Where clients elsewhere connect, as the configuration has it: {@code host:port}. Perhaps it leads nowhere from here. */
    String advertised();

    /** The same for the life of the data folder. */
    String clusterId();

    /** What tells a topic from a later one of the same name, as {@code kafka-topics --describe} shows it; empty if there is none. */
    default Optional<String> topicId(String topic) {
        return Optional.empty();
    }

    /** From 0; unique in the cluster. */
    int nodeId();

    /**
     * Enters a group for somebody who reads logs in this process, and so is no consumer. Until it is closed the group is active for everybody else:
     * tools see the member with its partitions, the group can neither be deleted nor have its offsets reset, and the offsets of the topics do not
     * expire. It has no part in rebalances and sends no heartbeats. Its positions are committed in transactions, by group id alone
     * ({@code sendOffsetsToTransaction} with {@code new ConsumerGroupMetadata(group)}); whoever commits outside of a transaction without being a
     * member is refused, itself included.
     *
     * <p>A group may have several such members, with the same partitions, too: who changes what it reads joins again and then closes the first, and
     * the group is never empty between. The end of the process ends all of them.
     *
     * <p>Blocks until the groups are loaded, shortly after the start of the node.
     *
     * @param clientId   what tools show
     * @param partitions how many partitions of which topics it reads: all from 0 on
     * @throws RuntimeException if the group cannot be changed at the moment, as with a disk that fails; trying again may help
     */
    GroupMember join(String group, String clientId, Map<String, Integer> partitions);
}
