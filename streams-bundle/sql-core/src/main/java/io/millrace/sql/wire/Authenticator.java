package io.millrace.sql.wire;

import io.millrace.api.broker.Access;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** What the listener needs of the node's security. Thread-safe. */
public interface Authenticator {

    /** For a node that is not secured. */
    Authenticator NONE = new Authenticator() {
        @Override
        public boolean isRequired() {
            return false;
        }

        @Override
        public Optional<String> logIn(String user, String password, String host) {
            return Optional.empty();
        }

        @Override
        public String credentialVersion(String user) {
            return "";
        }

        @Override
        public Optional<SSLContext> tls() {
            return Optional.empty();
        }
    };

    boolean isRequired();

    /** Returns the principal; empty if the user or the password is wrong. */
    Optional<String> logIn(String user, String password, String host);

    /** Returns a value that changes when the user is deleted or gets another password. */
    String credentialVersion(String user);

    /** Empty if the node has no certificate. */
    Optional<SSLContext> tls();

    /** Uses the broker's users and certificate. */
    static Authenticator of(Access access) {
        return new Authenticator() {
            @Override
            public boolean isRequired() {
                return access.isClosed();
            }

            @Override
            public Optional<String> logIn(String user, String password, String host) {
                return access.logIn(user, password, host);
            }

            @Override
            public String credentialVersion(String user) {
                return access.stamp(user);
            }

            @Override
            public Optional<SSLContext> tls() {
                try {
                    return Optional.of(access.encryption());
                } catch (IllegalStateException e) {
                    return Optional.empty();
                }
            }
        };
    }
}
