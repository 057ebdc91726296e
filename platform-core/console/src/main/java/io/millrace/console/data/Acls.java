package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Lists, creates and deletes ACLs with the caller's admin client, so the broker authorizes the calls. Thread-safe. */
final class Acls {

    private static final Comparator<AclBinding> ORDER = Comparator.comparing(
                    (AclBinding acl) -> acl.entry().principal())
            .thenComparing(acl -> acl.pattern().resourceType())
            .thenComparing(acl -> acl.pattern().name())
            .thenComparing(AclBinding::toString);

    private final KafkaClients clients;

    Acls(KafkaClients clients) {
        this.clients = clients;
    }

    /**
     * Lists the ACLs. {@code state} is {@code enabled}, {@code disabled} if there is no authorizer, or
     * {@code forbidden} if an external cluster does not let the node describe its ACLs.
     */
    ObjectNode all() throws InterruptedException {
        boolean isExternal = clients.broker().isForeign();
        ObjectNode response = Json.object().put("external", isExternal);
        ArrayNode acls = response.putArray("acls");
        try {
            KafkaClients.await(
                            clients.admin().describeAcls(AclBindingFilter.ANY).values())
                    .stream()
                    .sorted(ORDER)
                    .map(AclJson::of)
                    .forEach(acls::add);
            return response.put("state", "enabled");
        } catch (SecurityDisabledException | UnsupportedVersionException _) {
            return response.put("state", "disabled");
        } catch (AuthorizationException e) {
            if (!isExternal) {
                throw e;
            }
            return response.put("state", "forbidden");
        }
    }

    /** @param request has the list {@code acls}; nothing is created if an entry is malformed */
    ObjectNode create(ObjectNode request) throws InterruptedException {
        requireCallersClient();
        Fields.rejectUnknown(request, "acls");
        JsonNode acls = request.path("acls");
        if (!acls.isArray() || acls.isEmpty()) {
            throw new HttpError(422, "acls must be a list of at least one ACL");
        }
        KafkaClients.await(clients.admin()
                .createAcls(acls.valueStream().map(AclJson::parseNew).toList())
                .all());
        return PageData.done();
    }

    /** Deletes the ACL whose fields equal the query parameters. */
    ObjectNode delete(HttpCall call) throws InterruptedException {
        requireCallersClient();
        ObjectNode fields = Json.object();
        call.query().forEach((name, values) -> {
            if (values.size() != 1) {
                throw new HttpError(422, name + " must be given once");
            }
            fields.put(name, values.getFirst());
        });
        AclBinding acl = AclJson.parse(fields);
        if (KafkaClients.await(
                        clients.admin().deleteAcls(List.of(acl.toFilter())).all())
                .isEmpty()) {
            throw new HttpError(404, "ACL " + acl + " does not exist");
        }
        return PageData.done();
    }

    /** On an external cluster all callers share the node's credentials, which they must not use to change ACLs. */
    private void requireCallersClient() {
        if (clients.broker().isForeign()) {
            throw new HttpError(
                    403,
                    "the ACLs of an external Kafka cluster are read-only here, because the node would change them with"
                            + " its own credentials; use kafka-acls.sh");
        }
    }
}
