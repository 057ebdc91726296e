package io.millrace.api.broker;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;

/**
 * The broker's users and access rules, for other doors of the node, such as its REST interface. Thread-safe.
 */
public interface Access {

    /**
     * What somebody wants to do, in Kafka's words.
     *
     * @param operation such as {@code DESCRIBE}
     * @param type      of the resource, such as {@code CLUSTER}
     * @param resource  its name; {@code kafka-cluster} of the cluster
     */
    record Wish(String operation, String type, String resource) {

        public static Wish ofCluster(String operation) {
            return new Wish(operation, "CLUSTER", "kafka-cluster");
        }
    }

    /** Whether clients have to say who they are. If not, everybody may do everything. */
    boolean isClosed();

    /**
     * Takes some milliseconds.
     *
     * @param host where the client is, for the audit log
     * @return the principal, such as {@code User:ann}; empty if there is no such user or the password is wrong
     */
    Optional<String> logIn(String user, String password, String host);

    /**
     * As above, with a token of the identity provider whose tokens Kafka clients log in with.
     *
     * @return empty if there is no such provider, or the token is not valid
     */
    Optional<String> logInByToken(String token, String host);

    /**
     * Goes into the audit log. {@code User:ANONYMOUS} is allowed only what an ACL grants to that very name.
     *
     * @param principal one of {@link #logIn}, {@code User:ANONYMOUS}, or {@code Platform:NAME} for what the platform does for whoever operates it
     * @param request   what it is wanted for
     */
    boolean allows(String principal, String host, Wish wish, String request);

    /** Whether what the principal may do can depend on its address, because an ACL that applies to it names a host. */
    default boolean dependsOnHost(String principal) {
        return true;
    }

    /**
     * For servers with this node's certificate; those who connect after the certificate changed get the new one.
     *
     * @throws IllegalStateException if there is no certificate that can be used, naming the configuration key and the mend
     */
    SSLContext encryption();

    /** What is another one as soon as the user has another password, and tells nothing of it; empty if there is no such user. */
    default String stamp(String user) {
        return "";
    }

    /** Whether the other side of such a connection is a node of this cluster, which asks for what it has let its own client ask for. */
    default boolean isNode(SSLSession session) {
        return false;
    }

    /** Who can log in with a password. */
    Set<String> users();

    /**
     * Adds the user, or changes the password. Returns once that is durable.
     *
     * @throws IllegalArgumentException if the name or the password cannot be, with the reason
     */
    void user(String name, String password);

    /**
     * Adds access rules that let a user do these things, from anywhere. Returns once they are durable.
     *
     * @param wishes whose resources may end in a star, for all names that begin so
     * @throws IllegalArgumentException if there are no rules here, or a name cannot be
     */
    void allow(String user, List<Wish> wishes);

    /**
     * Also deletes the ACLs that allow the user anything, so that the next user of that name does not inherit them.
     *
     * @return whether there was such a user
     */
    boolean removeUser(String name);
}
