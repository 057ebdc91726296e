package io.millrace.broker.handler;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Shows access rules. */
final class DescribeAcls implements Handler {

    private final Optional<Authorizer> authorizer;

    /** @param authorizer empty if nobody keeps to rules */
    DescribeAcls(Optional<Authorizer> authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_ACLS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.DESCRIBE);
        DescribeAclsResponseData response = new DescribeAclsResponseData();
        if (authorizer.isEmpty()) {
            response.setErrorCode(Errors.SECURITY_DISABLED.code()).setErrorMessage(Errors.SECURITY_DISABLED.message());
        } else {
            AclBindingFilter filter = call.as(DescribeAclsRequest.class).filter();
            response.setResources(DescribeAclsResponse.aclsResources(authorizer.get().acls().all().stream().filter(filter::matches).toList()));
        }
        return Answer.now(new DescribeAclsResponse(response, call.version()));
    }
}
