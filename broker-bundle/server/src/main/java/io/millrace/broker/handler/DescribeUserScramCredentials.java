package io.millrace.broker.handler;

import io.millrace.broker.login.Users;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Shows who can log in, and by what (KIP-554). kafka-configs asks for it with every look at users' quotas. */
final class DescribeUserScramCredentials implements Handler {

    private final ClusterMetadata metadata;

    DescribeUserScramCredentials(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
    }

    @Override
    public Answer handle(Call call) {
        DescribeUserScramCredentialsRequestData request = call.as(DescribeUserScramCredentialsRequest.class).data();
        if (request.users() == null) {
            // Means the same, and a refusal can be made of it.
            request.setUsers(List.of());
        }
        call.checkCluster(AclOperation.DESCRIBE);
        Map<String, Map<ScramMechanism, ScramCredential>> users = Users.all(metadata.image());
        List<UserName> asked = request.users();
        Map<String, Integer> times = new LinkedHashMap<>();
        if (asked.isEmpty()) {
            users.keySet().forEach(user -> times.put(user, 1));
        } else {
            asked.forEach(user -> times.merge(user.name(), 1, Integer::sum));
        }
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        times.forEach((user, count) -> response.results().add(count > 1
                ? refused(user, Errors.DUPLICATE_RESOURCE, "Cannot describe SCRAM credentials for the same user twice in a single request: " + user)
                : !users.containsKey(user) ? refused(user, Errors.RESOURCE_NOT_FOUND, "Attempt to describe a user credential that does not exist: " + user)
                : described(user, users.get(user))));
        return Answer.now(new DescribeUserScramCredentialsResponse(response));
    }

    private static DescribeUserScramCredentialsResult described(String user, Map<ScramMechanism, ScramCredential> credentials) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user);
        credentials.forEach((mechanism, credential) -> result.credentialInfos()
                .add(new CredentialInfo().setMechanism(mechanism.type()).setIterations(credential.iterations())));
        return result;
    }

    private static DescribeUserScramCredentialsResult refused(String user, Errors error, String message) {
        return new DescribeUserScramCredentialsResult().setUser(user).setErrorCode(error.code()).setErrorMessage(message);
    }
}
