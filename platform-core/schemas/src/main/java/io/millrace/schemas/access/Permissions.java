package io.millrace.schemas.access;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Access.Wish;
import io.millrace.api.broker.Identity;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaSource;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What one caller may do during one request. The subjects {@code T-key} and {@code T-value} follow the ACLs of topic
 * {@code T}. Any other subject follows those of a topic of its own name, which need not exist. The context does not
 * matter. Not thread-safe.
 */
public final class Permissions {

    /** The ACL operations that the registry asks for. */
    public enum Operation {
        /** Reading schemas. The permission to read or write a topic implies it. */
        DESCRIBE("Describe"),
        WRITE("Write"),
        DELETE("Delete"),
        ALTER_CONFIGS("AlterConfigs");

        private final String displayName;

        Operation(String displayName) {
            this.displayName = displayName;
        }
    }

    private static final Pattern TOPIC_SUBJECT = Pattern.compile("(.+)-(key|value)");

    private final Access access;
    private final Identity caller;
    private final String request;
    /** Each question is audited, so it is asked only once. */
    private final Map<Wish, Boolean> answers = new HashMap<>();

    /**
     * @param access null if the node has no ACLs
     * @param request for the audit log
     */
    public Permissions(Access access, Identity caller, String request) {
        this.access = access;
        this.caller = caller;
        this.request = request;
    }

    public boolean mayRead(String subject) {
        return allows(onTopic(Operation.DESCRIBE, subject));
    }

    /** @throws RegistryException if the caller lacks the permission on the subject's topic */
    public void require(Operation operation, String subject) {
        Wish action = onTopic(operation, subject);
        if (!allows(action)) {
            throw forbidden("use subject " + subject + " in this way; it requires the " + operation.displayName
                    + " permission on topic " + action.resource());
        }
    }

    /** @throws RegistryException unless the caller may read the subjects that the schema references */
    public void requireReferences(SchemaSource source) {
        source.references().forEach(reference -> require(Operation.DESCRIBE, reference.subject()));
    }

    /**
     * For changes that affect all subjects. That includes imports, because all subjects share the ids.
     *
     * @throws RegistryException if the caller may not configure the cluster
     */
    public void requireAdministration() {
        if (!allows(Wish.ofCluster(Operation.ALTER_CONFIGS.name()))) {
            throw forbidden(request + "; it requires the AlterConfigs permission on the cluster");
        }
    }

    /**
     * A new context repeats the ids of the others, which makes them ambiguous in other users' topics.
     *
     * @throws RegistryException if the subject's context is new, and the caller may not configure the cluster
     */
    public void requireContext(RegistryState state, String subject) {
        String context = QualifiedSubject.parse(subject).context();
        boolean exists = context.isEmpty()
                || state.ownConfig(context).isPresent()
                || state.subjects(context).findAny().isPresent();
        if (!exists && !allows(Wish.ofCluster(Operation.ALTER_CONFIGS.name()))) {
            throw forbidden("create the context " + context + "; ask a user with the AlterConfigs permission on the"
                    + " cluster to send PUT /config/" + context);
        }
    }

    private static Wish onTopic(Operation operation, String subject) {
        String name = QualifiedSubject.parse(subject).name();
        Matcher named = TOPIC_SUBJECT.matcher(name);
        return new Wish(operation.name(), "TOPIC", named.matches() ? named.group(1) : name);
    }

    private boolean allows(Wish action) {
        return access == null
                || answers.computeIfAbsent(
                        action, _ -> access.allows(caller.principal(), caller.host(), action, request));
    }

    RegistryException forbidden(String what) {
        return new RegistryException(ErrorCode.FORBIDDEN, caller.principal() + " may not " + what);
    }
}
