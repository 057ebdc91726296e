package io.millrace.broker;

import io.millrace.api.broker.Access;
import io.millrace.broker.access.AclCodec;
import io.millrace.broker.access.Audit;
import io.millrace.broker.access.Authorizer;
import io.millrace.broker.access.Caller;
import io.millrace.broker.access.Revocation;
import io.millrace.broker.login.UserChanges;
import io.millrace.broker.login.Users;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.Limit;
import io.millrace.broker.quota.QuotaType;
import io.millrace.broker.quota.Quotas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * Authenticates and authorizes callers of the node's other interfaces, such as REST, with the broker's users and ACLs.
 */
record BrokerAccess(Security security, ClusterMetadata metadata, Quotas quotas) implements Access {

    private static final Pattern TOPICS = Pattern.compile("[A-Za-z0-9._-]{0,249}\\*?");

    @Override
    public boolean isClosed() {
        return security.isSecured();
    }

    @Override
    public Optional<String> logIn(String user, String password, String host) {
        return logIn(user, password, host, "REST");
    }

    @Override
    public Optional<String> logIn(String user, String password, String host, String endpoint) {
        if (security.users().verifyPassword(user, password.toCharArray())) {
            return Optional.of(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user).toString());
        }
        auditFailedLogin(user, host, endpoint);
        return Optional.empty();
    }

    private void auditFailedLogin(String user, String host, String endpoint) {
        Audit.log(
                user,
                host,
                false,
                "log in at " + endpoint,
                security.users().exists(user) ? "wrong password" : "unknown user");
    }

    @Override
    public ScramVerifier scram(String user) {
        ScramCredential credential = security.users().sha256CredentialOrDecoy(user);
        return new ScramVerifier() {
            @Override
            public byte[] salt() {
                return credential.salt().clone();
            }

            @Override
            public int iterations() {
                return credential.iterations();
            }

            @Override
            public Optional<byte[]> verify(byte[] authMessage, byte[] clientProof) {
                return Users.verifyProof(credential, authMessage, clientProof);
            }

            @Override
            public void auditFailure(String host, String endpoint) {
                auditFailedLogin(user, host, endpoint);
            }
        };
    }

    @Override
    public Optional<String> logInByToken(String token, String host) {
        Optional<String> principal = security.oauthTokens()
                .flatMap(tokens -> tokens.principal(token))
                .map(KafkaPrincipal::toString);
        if (principal.isEmpty()) {
            Audit.log("a client", host, false, "log in at REST", "invalid token");
        }
        return principal;
    }

    @Override
    public boolean allows(String principal, String host, Wish action, String request) {
        return authorize(principal, host, action, request, true);
    }

    @Override
    public boolean stillAllows(String principal, String host, Wish action, String request) {
        return authorize(principal, host, action, request, false);
    }

    private boolean authorize(String principal, String host, Wish action, String request, boolean auditsAllowed) {
        Authorizer acls = security.authorizer().orElse(null);
        int colon = principal.indexOf(':');
        Caller caller = new Caller(
                new KafkaPrincipal(principal.substring(0, colon), principal.substring(colon + 1)), host, acls);
        AclOperation operation = AclOperation.valueOf(action.operation());
        ResourceType type = ResourceType.valueOf(action.type());
        // An unauthenticated caller needs an ACL that names the anonymous user. A permissive default is not enough.
        boolean isAnonymous = security.isSecured() && principal.equals(KafkaPrincipal.ANONYMOUS.toString());
        boolean allowed = isAnonymous
                ? acls != null && acls.grantsByName(principal, host, operation, type, action.resource())
                : caller.may(operation, type, action.resource());
        if (!allowed || (auditsAllowed && caller.isRestricted())) {
            Audit.log(caller, allowed, operation, type, action.resource(), request);
        }
        return allowed;
    }

    @Override
    public long charge(String principal, String clientId, Transfer transfer, long bytes) {
        ClientQuotas inForce = quotas.inForce();
        String prefix = KafkaPrincipal.USER_TYPE + ":";
        if (inForce == null || !principal.startsWith(prefix)) {
            return 0;
        }
        Limit limit = inForce.limit(
                transfer == Transfer.PRODUCE ? QuotaType.PRODUCER_BYTE_RATE : QuotaType.CONSUMER_BYTE_RATE,
                principal.substring(prefix.length()),
                clientId);
        return limit == null
                ? 0
                : quotas.meters().record(limit, (double) bytes, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    @Override
    public boolean dependsOnHost(String principal) {
        return security.authorizer()
                .filter(acls -> acls.acls().dependsOnHost(principal))
                .isPresent();
    }

    @Override
    public SSLContext encryption() {
        return security.sslContext();
    }

    @Override
    public String stamp(String user) {
        return security.users().stamp(user);
    }

    @Override
    public boolean isNode(SSLSession session) {
        return security.isNode(session);
    }

    @Override
    public Set<String> users() {
        return Users.all(metadata.image()).keySet();
    }

    @Override
    public void user(String name, String password) {
        try {
            List<MetadataRecord> changes = UserChanges.password(name, password);
            metadata.decide(_ -> changes);
        } catch (ApiException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public void allow(String user, List<Wish> actions) {
        if (security.authorizer().isEmpty()) {
            throw new IllegalArgumentException(
                    "ACLs are disabled because clients do not authenticate; omit the permissions, or see 'millrace"
                            + " secure'");
        }
        checkName(user);
        if (user.equals("*") || user.equals(KafkaPrincipal.ANONYMOUS.getName())) {
            throw new IllegalArgumentException(
                    "ACLs for User:" + user + " would apply to other clients too; choose another name");
        }
        String principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user).toString();
        List<ValueSet> acls = actions.stream()
                .distinct()
                .map(action -> {
                    boolean isPrefix =
                            action.resource().length() > 1 && action.resource().endsWith("*");
                    String name = isPrefix
                            ? action.resource().substring(0, action.resource().length() - 1)
                            : action.resource();
                    if (name.isBlank()) {
                        throw new IllegalArgumentException("the topic name is empty; use * for all topics");
                    }
                    if (action.type().equals(ResourceType.TOPIC.name())
                            && !TOPICS.matcher(action.resource()).matches()) {
                        throw new IllegalArgumentException(
                                "invalid topic name '" + action.resource() + "': a name has up to 249 letters, digits,"
                                        + " '.', '_' and '-', and a final * makes"
                                        + " it a prefix; list several topics one by"
                                        + " one");
                    }
                    return new ValueSet(
                            Authorizer.KIND,
                            AclCodec.encode(new AclBinding(
                                    new ResourcePattern(
                                            ResourceType.valueOf(action.type()),
                                            name,
                                            isPrefix ? PatternType.PREFIXED : PatternType.LITERAL),
                                    new AccessControlEntry(
                                            principal,
                                            "*",
                                            AclOperation.valueOf(action.operation()),
                                            AclPermissionType.ALLOW))),
                            new byte[0]);
                })
                .toList();
        metadata.decide(_ -> acls);
    }

    private static void checkName(String user) {
        try {
            UserChanges.checkName(user);
        } catch (ApiException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public boolean removeUser(String name) {
        AtomicBoolean existed = new AtomicBoolean();
        metadata.decide(image -> {
            existed.set(Users.all(image).containsKey(name));
            List<MetadataRecord> records = new ArrayList<>(UserChanges.removal(name, image));
            // The ACLs of User:* apply to all users, even if one user has that name.
            if (existed.get() && !name.equals("*")) {
                records.addAll(Revocation.of(name, image, security.authorizer()));
            }
            return records;
        });
        return existed.get();
    }
}
