package io.millrace.broker.handler;

import io.millrace.broker.access.Audit;
import io.millrace.broker.access.Authorizer;
import io.millrace.broker.access.Caller;
import io.millrace.broker.access.HostPatterns;
import io.millrace.broker.access.AclCodec;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds access rules; on return they are durable and in force. */
final class CreateAcls implements Handler {

    private static final Logger LOG = LoggerFactory.getLogger(CreateAcls.class);
    private static final int LONGEST = 10_000;

    private final ClusterMetadata metadata;
    private final Optional<Authorizer> authorizer;

    /** @param authorizer empty if nobody would keep to rules */
    CreateAcls(ClusterMetadata metadata, Optional<Authorizer> authorizer) {
        this.metadata = metadata;
        this.authorizer = authorizer;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.CREATE_ACLS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        CreateAclsResponseData response = new CreateAclsResponseData();
        List<ValueSet> added = new ArrayList<>();
        for (AclCreation creation : call.as(CreateAclsRequest.class).aclCreations()) {
            AclCreationResult result = new AclCreationResult();
            response.results().add(result);
            try {
                AclBinding rule = checked(CreateAclsRequest.aclBinding(creation));
                added.add(new ValueSet(Authorizer.KIND, AclCodec.encode(rule), new byte[0]));
                call.did("add " + rule);
                if (!HostPatterns.canMatch(rule.entry().host())) {
                    LOG.warn("the ACL for host '{}' matches no client; use an IP address, a CIDR block or *",
                            Audit.sanitize(rule.entry().host()));
                }
            } catch (RuntimeException refused) {
                Errors error = Failure.of(call, creation, refused);
                result.setErrorCode(error.code()).setErrorMessage(Failure.message(error, refused));
            }
        }
        metadata.decide(now -> added.stream().filter(rule -> !now.values().of(Authorizer.KIND).containsKey(rule.name())).toList());
        return Answer.now(new CreateAclsResponse(response));
    }

    private AclBinding checked(AclBinding rule) {
        if (authorizer.isEmpty()) {
            throw Errors.SECURITY_DISABLED.exception();
        }
        ResourcePattern resource = rule.pattern();
        if (resource.resourceType() == ResourceType.CLUSTER && !resource.name().equals(Caller.CLUSTER)) {
            throw new InvalidRequestException("The only valid name for the CLUSTER resource is " + Caller.CLUSTER);
        }
        if (resource.name().isEmpty()) {
            throw new InvalidRequestException("Invalid empty resource name");
        }
        if (resource.name().length() + rule.entry().principal().length() > LONGEST) {
            throw new InvalidRequestException("the resource name and the principal together are longer than " + LONGEST + " characters");
        }
        HostPatterns.validate(rule.entry().host());
        try {
            SecurityUtils.parseKafkaPrincipal(rule.entry().principal());
        } catch (IllegalArgumentException wrong) {
            throw new InvalidRequestException("Could not parse principal from `" + rule.entry().principal() + "` (no colon is present separating the principal type from the"
                    + " principal name)");
        }
        return rule;
    }
}
