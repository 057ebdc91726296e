package io.millrace.broker.local;

import io.millrace.api.broker.GroupMember;
import io.millrace.api.broker.SharePartitions;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.access.Authorizer;
import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.group.modern.GroupEnvironment;
import io.millrace.broker.handler.FindCoordinator;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Handler;
import io.millrace.broker.share.ShareGroups;
import io.millrace.broker.transaction.TransactionCoordinator;
import io.millrace.broker.transaction.TransactionGate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The coordinators of groups and transactions of this node. Close them before the logs. */
public final class Coordinators implements AutoCloseable {

    private final Clockwork clockwork;
    private final GroupCoordinator groups;
    private final TransactionCoordinator transactions;
    private final ShareGroups shares;
    private final List<Handler> handlers;

    private Coordinators(ClusterMetadata metadata, Clockwork clockwork, GroupCoordinator groups, TransactionCoordinator transactions,
            ShareGroups shares) {
        this.shares = shares;
        this.clockwork = clockwork;
        this.groups = groups;
        this.transactions = transactions;
        List<Handler> all = new ArrayList<>();
        all.add(new FindCoordinator(metadata, groups.shards(), transactions.shards()));
        all.addAll(groups.handlers(transactions.gate()));
        all.addAll(transactions.handlers());
        all.addAll(shares.handlers());
        this.handlers = List.copyOf(all);
    }

    /** Returns at once: internal topics are created and read in the background, and requests that need them wait. */
    public static Coordinators start(ClusterMetadata metadata, Brokers brokers, Clock clock, CoordinatorSettings settings) {
        Clockwork clockwork = new Clockwork();
        clockwork.start();
        GroupCoordinator groups = GroupCoordinator.start(metadata, new GroupEnvironment(metadata::image, metadata.settings()), clock, clockwork, settings);
        TransactionCoordinator transactions = TransactionCoordinator.start(metadata, groups.shards(), brokers, clock, clockwork, settings);
        return new Coordinators(metadata, clockwork, groups, transactions, new ShareGroups(metadata, brokers, groups, clock));
    }

    public List<Handler> handlers() {
        return handlers;
    }

    /** Share groups send requests to this node, too. */
    public void connect(Handlers table, Optional<Authorizer> authorizer) {
        shares.connect(table::handle, table.metrics().traffic(), authorizer);
    }

    public HealthCheck health() {
        return shares.health();
    }

    public SharePartitions sharePartitions() {
        return shares.partitions();
    }

    /** @see TransactionCoordinator#verifyPartitions */
    public void verifyPartitions(boolean whether) {
        transactions.verifyPartitions(whether);
    }

    /** @see io.millrace.api.broker.Broker#join */
    GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
        return groups.join(group, clientId, partitions);
    }

    /** The partition whose leader coordinates the group. */
    public TopicPartition groupPartition(String group) {
        return groups.shards().partition(group);
    }

    /** Likewise, of a transactional id. */
    public TopicPartition transactionPartition(String id) {
        return transactions.shards().partition(id);
    }

    public TransactionGate transactions() {
        return transactions.gate();
    }

    /** Tells how groups and transactions are. */
    public void tell(Meters meters) {
        groups.tell(meters);
        transactions.tell(meters);
        shares.register(meters);
    }

    /** Whoever waits for a group or a transaction is sent away. */
    @Override
    public void close() {
        clockwork.close();
        shares.close();
        transactions.close();
        groups.close();
    }
}
