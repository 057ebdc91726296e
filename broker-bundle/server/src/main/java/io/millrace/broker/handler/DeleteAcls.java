package io.millrace.broker.handler;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.access.AclCodec;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;

/** Removes the access rules that filters match. */
final class DeleteAcls implements Handler {

    private final ClusterMetadata metadata;
    private final Optional<Authorizer> authorizer;

    /** @param authorizer empty if nobody keeps to rules */
    DeleteAcls(ClusterMetadata metadata, Optional<Authorizer> authorizer) {
        this.metadata = metadata;
        this.authorizer = authorizer;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_ACLS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        List<AclBindingFilter> filters = call.as(DeleteAclsRequest.class).filters();
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        if (authorizer.isEmpty()) {
            filters.forEach(_ -> response.filterResults().add(new DeleteAclsFilterResult().setErrorCode(Errors.SECURITY_DISABLED.code())
                    .setErrorMessage(Errors.SECURITY_DISABLED.message())));
            return Answer.now(new DeleteAclsResponse(response, call.version()));
        }
        List<List<AclBinding>> matched = new ArrayList<>();
        metadata.decide(_ -> {
            matched.clear();
            filters.forEach(filter -> matched.add(authorizer.get().acls().all().stream().filter(filter::matches).toList()));
            Stream<AclBinding> all = matched.stream().flatMap(List::stream).distinct();
            return all.map(rule -> new ValueSet(Authorizer.KIND, AclCodec.encode(rule), null)).toList();
        });
        matched.stream().flatMap(List::stream).distinct().forEach(rule -> call.did("remove " + rule));
        matched.forEach(rules -> response.filterResults().add(new DeleteAclsFilterResult()
                .setMatchingAcls(rules.stream().map(rule -> DeleteAclsResponse.matchingAcl(rule, ApiError.NONE)).toList())));
        return Answer.now(new DeleteAclsResponse(response, call.version()));
    }
}
