package io.millrace.sql.platform;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Identity;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The ACLs and quotas of one caller. Thread-safe.
 *
 * @param identity null on a node that is not secured
 */
public record Permissions(Node node, Identity identity) {

    /** For quotas. The clients that SQL itself runs have another. */
    private static final String CLIENT_ID = "sql";

    private static final long PAUSE_MILLIS = 100;
    private static final Access.Wish CONNECTORS = Access.Wish.ofCluster("ALTER_CONFIGS");

    public enum Action {
        DESCRIBE,
        READ,
        WRITE,
        CREATE,
        DELETE
    }

    public boolean allows(Action action, String topic) {
        return allows(new Access.Wish(action.name(), "TOPIC", topic))
                || (action == Action.CREATE && allows(Access.Wish.ofCluster("CREATE")));
    }

    private boolean allows(Access.Wish wish) {
        return decide(access -> access.allows(identity.principal(), identity.host(), wish, "SQL"));
    }

    private boolean decide(Predicate<Access> decision) {
        if (identity == null) {
            return true;
        }
        Optional<Access> access = node.find(Access.class);
        // A node without a broker has no ACLs. A broker that is stopping has, but cannot be asked.
        return access.isPresent()
                ? !access.get().isClosed() || decision.test(access.get())
                : node.require(Broker.class).isForeign();
    }

    public void require(Action action, String topic) {
        if (!allows(action, topic)) {
            throw denied(action.name().charAt(0) + action.name().substring(1).toLowerCase(Locale.ROOT) + " on topic "
                    + topic);
        }
    }

    /** Ends a running statement once the caller may no longer read the topic. */
    public void keepRequiringRead(String topic, Cancellation cancellation) {
        if (identity != null) {
            cancellation.require(topic, () -> require(Action.READ, topic));
        }
    }

    /**
     * Counts bytes against the caller's quota, and waits while it is exceeded. Call it without a lock. A cancellation
     * ends the wait without an error, because a write may be committed already.
     */
    public void throttle(Access.Transfer transfer, long bytes, Cancellation cancellation) {
        String principal = identity == null ? "User:ANONYMOUS" : identity.principal();
        long millis = node.find(Access.class)
                .map(access -> access.charge(principal, CLIENT_ID, transfer, bytes))
                .orElse(0L);
        for (; millis > 0 && !cancellation.isCancelled(); millis -= PAUSE_MILLIS) {
            Node.pause(Math.min(millis, PAUSE_MILLIS));
        }
    }

    /** Waits out what earlier statements owe, which a cancellation or a disconnect may have cut short. */
    public void awaitQuota(Access.Transfer transfer, Cancellation cancellation) {
        throttle(transfer, 0, cancellation);
        cancellation.check();
    }

    /** A connector reaches other servers and the node's files, so it takes the same permission as over REST. */
    public void requireConnectors() {
        requireConnectors(allows(CONNECTORS));
    }

    private void requireConnectors(boolean isAllowed) {
        if (!isAllowed) {
            throw denied("AlterConfigs on the cluster, to manage connectors");
        }
    }

    /** Repeats {@link #requireConnectors()} for a running source or sink, without an audit entry each time. */
    public void stillRequireConnectors() {
        requireConnectors(
                decide(access -> access.stillAllows(identity.principal(), identity.host(), CONNECTORS, "SQL")));
    }

    public boolean managesSessions() {
        return allows(Access.Wish.ofCluster("ALTER"));
    }

    public boolean seesConnectors() {
        return allows(Access.Wish.ofCluster("DESCRIBE_CONFIGS"));
    }

    private SqlException denied(String permission) {
        return SqlState.INSUFFICIENT_PRIVILEGE.error(
                "permission denied: " + identity.principal() + " needs " + permission);
    }

    /** Returns a reader for the schemas that the caller may see. */
    public RegistryJson registry() {
        Identity caller = identity != null ? identity : new Identity(Node.PRINCIPAL, "");
        return new RegistryJson((id, subject) ->
                node.find(SchemaRegistry.class).flatMap(registry -> registry.byId(caller, id, subject)));
    }
}
