package io.millrace.broker.group;

import io.millrace.broker.coordinator.Decided;
import io.millrace.broker.coordinator.DurableAnswer;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/**
 * Describes groups of one type. A client sees a group only if it may describe all the topics that the description names.
 *
 * @param <G> the description of one group
 */
abstract class ModernGroupDescribe<G> extends ModernGroupHandler {

    private final String type;

    /** @param type as in {@code group.protocol} */
    ModernGroupDescribe(GroupCoordinator groups, ApiKeys api, String type) {
        super(groups, api);
        this.type = type;
    }

    abstract List<String> groupIds(Call call);

    abstract G describe(GroupCoordinatorShard shard, String groupId);

    abstract Stream<String> topics(G group);

    /** Adds the optional parts that the request asks for. */
    abstract G complete(Call call, G group);

    abstract G failed(String groupId, Errors error, String message);

    abstract AbstractResponse response(List<G> described);

    @Override
    public final Answer handle(Call call) {
        List<Decided> read = new ArrayList<>();
        List<G> described = new ArrayList<>();
        for (String id : groupIds(call)) {
            try {
                described.add(describe(call, id, read));
            } catch (ApiException e) {
                described.add(failed(id, GroupCoordinator.errorOf(e), e.getMessage()));
            }
        }
        return new DurableAnswer(read, response(described));
    }

    private G describe(Call call, String id, List<Decided> read) {
        groups.requireProtocol(type);
        if (!call.may(AclOperation.DESCRIBE, ResourceType.GROUP, id)) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        if (id.isEmpty()) {
            throw Errors.INVALID_GROUP_ID.exception();
        }
        Shard<GroupShard> shard = groups.shards().of(id);
        G group = shard.run((state, journal) -> {
            ModernGroup found = state.modernGroup(id);
            if (found == null || !found.listed().groupType().equalsIgnoreCase(type)) {
                // Kafka's admin client passes this text on, and its tools print it.
                throw new GroupIdNotFoundException(
                        "Group " + id + (state.exists(id) ? " is not a " + type + " group." : " not found."));
            }
            return state.modernGroups(journal).read(journal, kafka -> describe(kafka, id));
        });
        read.add(shard.decided());
        if (!topics(group).allMatch(topic -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))) {
            throw new TopicAuthorizationException(
                    "group " + id + " uses a topic that " + call.caller().name() + " may not describe");
        }
        return complete(call, group);
    }
}
