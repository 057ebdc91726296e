package io.millrace.broker.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import java.security.GeneralSecurityException;
import java.util.List;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsersTest {

    /** Includes the empty password, which a script sends when its variable is not set. */
    @ParameterizedTest
    @CsvSource({"ann, secret, true", "ann, guessed, false", "ann, '', false", "bob, secret, false", "bob, '', false"})
    void onlyTheUsersOwnPasswordIsAccepted(String user, String password, boolean isAccepted)
            throws GeneralSecurityException {
        ScramCredential credential =
                new ScramFormatter(ScramMechanism.SCRAM_SHA_512).generateCredential("secret", Users.ITERATIONS);
        ClusterImage image =
                ClusterImage.EMPTY.with(List.of(Users.record(ScramMechanism.SCRAM_SHA_512, "ann", credential)));
        assertThat(new Users(() -> image).verifyPassword(user, password.toCharArray()))
                .isEqualTo(isAccepted);
    }
}
