package io.millrace.broker.share;

import io.millrace.api.broker.SharePartitions;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.access.Authorizer;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metrics.Traffic;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.share.state.ShareCoordinator;
import io.millrace.broker.share.state.ShareStateClient;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The queue side of share groups on one node. It has no thread and no topic until a share group is used. */
public final class ShareGroups implements AutoCloseable {

    private final ShareCoordinator coordinator;
    private final ShareContext context;
    private final ShareSessions sessions;
    private final GroupCoordinator groups;
    private volatile Function<Call, Answer> handlers;
    private volatile Traffic traffic;
    private volatile Optional<Authorizer> authorizer;

    public ShareGroups(ClusterMetadata metadata, Brokers others, GroupCoordinator groups, Clock clock) {
        Brokers brokers = new AllBrokers(metadata.self(), call -> handlers.apply(call), others);
        this.groups = groups;
        this.coordinator = new ShareCoordinator(metadata, clock);
        ShareStateClient states = new ShareStateClient(coordinator, brokers);
        this.context = new ShareContext(
                metadata,
                brokers,
                states,
                new MemberPauses(metadata, others),
                clock,
                new ShareMeters(),
                () -> traffic,
                () -> authorizer);
        this.sessions = new ShareSessions(context);
        groups.shareStates(states);
    }

    public List<Handler> handlers() {
        List<Handler> all = new ArrayList<>(coordinator.handlers());
        all.add(new ShareFetch(context, sessions));
        all.add(new ShareAcknowledge(context, sessions));
        all.add(new DescribeShareGroupOffsets(context, groups));
        all.add(new AlterShareGroupOffsets(context, groups));
        all.add(new DeleteShareGroupOffsets(context, groups));
        return all;
    }

    /**
     * Must be called before the first request.
     *
     * @param table serves the requests that this node sends to itself
     */
    public void connect(Function<Call, Answer> table, Traffic counted, Optional<Authorizer> acls) {
        this.handlers = table;
        this.traffic = counted;
        this.authorizer = acls;
    }

    public HealthCheck health() {
        return new ShareHealth(sessions);
    }

    public SharePartitions partitions() {
        return new ShareHealth(sessions);
    }

    public void register(Meters meters) {
        if (coordinator.hasTopic()) {
            context.meters().register(meters, sessions);
        }
    }

    @Override
    public void close() {
        sessions.close();
        coordinator.close();
    }
}
