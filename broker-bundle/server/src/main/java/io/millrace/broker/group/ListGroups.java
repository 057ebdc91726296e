package io.millrace.broker.group;

import io.millrace.broker.access.Caller;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Lists the groups, those with nothing but offsets included. */
final class ListGroups implements Handler {

    private final GroupCoordinator groups;

    ListGroups(GroupCoordinator groups) {
        this.groups = groups;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.LIST_GROUPS;
    }

    @Override
    public Answer handle(Call call) {
        ListGroupsRequestData request = call.as(ListGroupsRequest.class).data();
        ListGroupsResponseData response = new ListGroupsResponseData();
        boolean maySeeAll = call.may(AclOperation.DESCRIBE, ResourceType.CLUSTER, Caller.CLUSTER);
        for (Shard<GroupShard> shard : groups.shards().all()) {
            for (ListedGroup group : shard.run((state, _) -> list(state))) {
                if ((maySeeAll || call.may(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) && matches(request.statesFilter(), group.groupState())
                        && matches(request.typesFilter(), group.groupType())) {
                    response.groups().add(group);
                }
            }
        }
        return Answer.now(new ListGroupsResponse(response));
    }

    private static List<ListedGroup> list(GroupShard state) {
        List<ListedGroup> listed = new ArrayList<>();
        for (String id : state.groupIds()) {
            Group group = state.group(id);
            listed.add(new ListedGroup().setGroupId(id).setGroupState((group == null ? GroupState.EMPTY : group.state()).toString()).setGroupType("classic")
                    .setProtocolType(group == null || group.generation().protocolType() == null ? "" : group.generation().protocolType()));
        }
        state.allModernGroups().forEach(group -> listed.add(group.listed()));
        return listed;
    }

    private static boolean matches(List<String> filter, String value) {
        return filter.isEmpty() || filter.stream().anyMatch(wanted -> wanted.strip().equalsIgnoreCase(value));
    }
}
