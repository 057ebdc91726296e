package io.millrace.broker.handler;

import io.millrace.broker.login.UserChanges;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;

/** Creates, changes and deletes SCRAM credentials (KIP-554). The request never contains the password itself. */
final class AlterUserScramCredentials implements Handler {

    private final ClusterMetadata metadata;

    AlterUserScramCredentials(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        AlterUserScramCredentialsRequestData request =
                call.as(AlterUserScramCredentialsRequest.class).data();
        AtomicReference<UserChanges> changes = new AtomicReference<>();
        metadata.decide(image -> {
            changes.set(UserChanges.of(request, image));
            return changes.get().records();
        });
        AlterUserScramCredentialsResponseData response = new AlterUserScramCredentialsResponseData();
        changes.get().results().forEach((user, error) -> {
            if (error == null) {
                call.did("change the password of " + user);
            }
            AlterUserScramCredentialsResult result =
                    new AlterUserScramCredentialsResult().setUser(user).setErrorMessage(null);
            response.results()
                    .add(
                            error == null
                                    ? result
                                    : result.setErrorCode(
                                                    Errors.forException(error).code())
                                            .setErrorMessage(error.getMessage()));
        });
        return Answer.now(new AlterUserScramCredentialsResponse(response));
    }
}
