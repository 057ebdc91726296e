package io.millrace.broker.group;

import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Deletes groups without members, with their offsets. */
final class DeleteGroups implements Handler {

    private final GroupCoordinator groups;

    DeleteGroups(GroupCoordinator groups) {
        this.groups = groups;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_GROUPS;
    }

    @Override
    public Answer handle(Call call) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData();
        Set<Shard<GroupShard>> changed = new HashSet<>();
        List<String> shareGroups = new ArrayList<>();
        for (String id : new LinkedHashSet<>(call.as(DeleteGroupsRequest.class).data().groupsNames())) {
            if (!call.may(AclOperation.DELETE, ResourceType.GROUP, id)) {
                response.results().add(new DeletableGroupResult().setGroupId(id).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
                continue;
            }
            Shard<GroupShard> shard = groups.shards().of(id);
            Errors error = shard.run((state, journal) -> state.modernGroup(id) instanceof ModernGroup group && group.isShareGroup() ? null : state.delete(id, journal));
            if (error == null) {
                shareGroups.add(id);
                continue;
            }
            response.results().add(new DeletableGroupResult().setGroupId(id).setErrorCode(error.code()));
            changed.add(shard);
        }
        return () -> {
            for (String id : shareGroups) {
                response.results().add(new DeletableGroupResult().setGroupId(id).setErrorCode(deleteShareGroup(id).code()));
            }
            for (Shard<GroupShard> shard : changed) {
                shard.awaitDurable();
            }
            return new DeleteGroupsResponse(response);
        };
    }

    private Errors deleteShareGroup(String id) throws InterruptedException {
        try {
            Errors error = ShareGroupDeletion.deleteState(groups, id);
            if (error == Errors.NONE) {
                Shard<GroupShard> shard = groups.shards().of(id);
                error = shard.run((state, journal) -> state.delete(id, journal));
                shard.awaitDurable();
            }
            return error;
        } catch (ApiException failed) {
            return GroupCoordinator.errorOf(failed);
        }
    }
}
