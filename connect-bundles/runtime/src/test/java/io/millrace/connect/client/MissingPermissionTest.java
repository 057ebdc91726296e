package io.millrace.connect.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;

class MissingPermissionTest {

    private static String message(Throwable failure, boolean sink) {
        return MissingPermission.explain(failure, sink, () -> "shop-in-0").getMessage();
    }

    @Test
    void theMessageNamesTheOperationAndTheResource() {
        assertThat(message(new TransactionalIdAuthorizationException("Transactional Id authorization failed."), false))
                .contains("lacks the permission WRITE on transactional id shop-in-0;");
        TopicAuthorizationException topics = new TopicAuthorizationException(Set.of("lines"));
        assertThat(message(new ConnectException("not sent", topics), false))
                .contains("lacks the permission WRITE on topic lines;");
        assertThat(message(topics, true)).contains("lacks the permission READ on topic lines;");
        assertThat(message(GroupAuthorizationException.forGroupId("connect-out"), true))
                .contains("lacks the permission READ on group connect-out;");
    }

    @Test
    void otherFailuresAreUnchanged() {
        Throwable timeout = new ConnectException("not sent", new TimeoutException("late"));
        assertThat(MissingPermission.explain(timeout, false, () -> "")).isSameAs(timeout);
    }
}
