package io.millrace.sql.wire;

import io.millrace.api.broker.Access;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** What the listener needs of the node's security. Thread-safe. */
public interface Authenticator {

    /** How clients prove their password. */
    enum Method {
        /** SCRAM for clients that certainly have it, and otherwise the password itself. */
        AUTO,
        PASSWORD,
        SCRAM_SHA_256
    }

    /** What the audit log calls this listener. */
    String ENDPOINT = "SQL";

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

    default Method method() {
        return Method.PASSWORD;
    }

    /** Not called if the method is PASSWORD. */
    default Access.ScramVerifier scram(String user) {
        throw new UnsupportedOperationException();
    }

    /** Returns a value that changes when the user is deleted or gets another password. */
    String credentialVersion(String user);

    /** Empty if the node has no certificate. */
    Optional<SSLContext> tls();

    /** Uses the broker's users and certificate. */
    static Authenticator of(Access access, Method method) {
        return new Authenticator() {
            @Override
            public Method method() {
                return method;
            }

            @Override
            public Access.ScramVerifier scram(String user) {
                return access.scram(user);
            }

            @Override
            public boolean isRequired() {
                return access.isClosed();
            }

            @Override
            public Optional<String> logIn(String user, String password, String host) {
                return access.logIn(user, password, host, ENDPOINT);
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
