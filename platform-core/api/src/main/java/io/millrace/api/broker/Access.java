package io.millrace.api.broker;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;

/**
 * Authentication and authorization against the broker's users and ACLs, for the node's other endpoints, such as the
 * REST API. Thread-safe.
 */
public interface Access {

    /**
     * An action to authorize, in the terms of Kafka's ACLs.
     *
     * @param operation the ACL operation, such as {@code DESCRIBE}
     * @param type      the resource type, such as {@code CLUSTER}
     * @param resource  the resource name; {@code kafka-cluster} for the cluster
     */
    record Wish(String operation, String type, String resource) {

        public static Wish ofCluster(String operation) {
            return new Wish(operation, "CLUSTER", "kafka-cluster");
        }
    }

    /** Which byte-rate quota applies. */
    enum Transfer {
        PRODUCE,
        FETCH
    }

    /** Checks a client's proof of one user's password by SCRAM-SHA-256 (RFC 5802), and reveals no key. */
    interface ScramVerifier {

        byte[] salt();

        int iterations();

        /** Returns the server's signature; empty if the proof is wrong. */
        Optional<byte[]> verify(byte[] authMessage, byte[] clientProof);

        /** Records a failed login in the audit log. */
        void auditFailure(String host, String endpoint);
    }

    /** Whether the node is secured, so that clients must authenticate. An unsecured node allows everything. */
    boolean isClosed();

    /**
     * Authenticates a user by password. Takes a few milliseconds.
     *
     * @param host the client's address, for the audit log
     * @return the principal, such as {@code User:ann}; empty if the user does not exist or the password is wrong
     */
    Optional<String> logIn(String user, String password, String host);

    /** @param endpoint where the client logs in, for the audit log, such as {@code SQL} */
    default Optional<String> logIn(String user, String password, String host, String endpoint) {
        return logIn(user, password, host);
    }

    /** For a user without such a credential, returns a decoy that accepts no proof. */
    default ScramVerifier scram(String user) {
        throw new UnsupportedOperationException("SCRAM");
    }

    /**
     * Authenticates a user by an OAuth token from the identity provider that Kafka clients use.
     *
     * @return the principal; empty if no provider is configured or the token is invalid
     */
    Optional<String> logInByToken(String token, String host);

    /**
     * Authorizes an action and records the decision in the audit log. {@code User:ANONYMOUS} is allowed only what an
     * ACL grants to exactly that principal.
     *
     * @param principal a result of {@link #logIn}, {@code User:ANONYMOUS}, or {@code Platform:NAME} when the platform
     *                  acts for its operator
     * @param request   the request that needs the permission
     */
    boolean allows(String principal, String host, Wish action, String request);

    /** Like {@link #allows}, for the periodic check of work that was allowed before. Only a denial is audited. */
    default boolean stillAllows(String principal, String host, Wish action, String request) {
        return allows(principal, host, action, request);
    }

    /**
     * Counts bytes against a user's quota, together with those of the user's Kafka clients. Does not block.
     *
     * @return for how many milliseconds the client must pause; 0 if it is within its quota or has none
     */
    default long charge(String principal, String clientId, Transfer transfer, long bytes) {
        return 0;
    }

    /** Whether the principal's permissions depend on its address, because an ACL that applies to it names a host. */
    default boolean dependsOnHost(String principal) {
        return true;
    }

    /**
     * Returns a server TLS context with this node's certificate. New connections pick up a renewed certificate.
     *
     * @throws IllegalStateException if there is no usable certificate; the message names the setting and the fix
     */
    SSLContext encryption();

    /**
     * Returns a credential version: an opaque value that changes with the user's password and reveals nothing about
     * it. Empty if the user does not exist.
     */
    default String stamp(String user) {
        return "";
    }

    /** Whether the TLS peer is a node of this cluster. A node forwards only requests that it has authorized. */
    default boolean isNode(SSLSession session) {
        return false;
    }

    /** Returns the names of the users that have a password. */
    Set<String> users();

    /**
     * Creates the user or changes its password. Returns once the change is durable.
     *
     * @throws IllegalArgumentException if the name or the password is invalid
     */
    void user(String name, String password);

    /**
     * Creates ACLs that allow the user these actions from any host. Returns once they are durable.
     *
     * @param actions a resource name that ends in {@code *} is a prefix
     * @throws IllegalArgumentException if ACLs are not enabled or a name is invalid
     */
    void allow(String user, List<Wish> actions);

    /**
     * Deletes the user and its ALLOW ACLs, so that a later user of the same name does not inherit them.
     *
     * @return whether the user existed
     */
    boolean removeUser(String name);
}
