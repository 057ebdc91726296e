package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import io.millrace.caller.Routes;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.osgi.framework.BundleContext;

/** {@code /console/data}: the web console's private API, which changes together with the console. */
public final class PageData implements HttpResource {

    private static final String TOPIC = "/console/data/topics/*";
    private static final String RECORD = "/console/data/topics/*/records/*/*";
    private static final String ACLS = "/console/data/acls";
    private static final String GROUP = "/console/data/groups/*";

    private final Routes routes = new Routes();
    private final KafkaClients clients;

    public PageData(BundleContext context, NodeConfig config, KafkaClients clients) {
        this.clients = clients;
        Disks disks = new Disks(clients);
        Traffic traffic = new Traffic(context);
        Topics topics = new Topics(clients, disks, traffic);
        TopicSettings settings = new TopicSettings(clients, topics);
        Groups groups = new Groups(clients, topics);
        GroupReset reset = new GroupReset(clients);
        Converters converters = new Converters(context, clients);
        Records records = new Records(clients, converters);
        RecordExport export = new RecordExport(clients, converters);
        StoredRecords stored = new StoredRecords(clients, topics);
        Acls acls = new Acls(clients);
        NodeMetrics metrics = new NodeMetrics(clients, traffic, disks);
        MavenPlugins plugins = new MavenPlugins(
                context, config.home().resolve("lib/maven"), config.data().resolve("plugins/uploads"));
        routes.on("GET", "/console/data/topics", (_, _) -> Json.response(topics.list()))
                .on("POST", "/console/data/topics", (call, _) -> Json.response(settings.create(Json.body(call))))
                .on("GET", TOPIC, (_, path) -> Json.response(topics.get(path.getFirst())))
                .on("DELETE", TOPIC, (_, path) -> Json.response(settings.delete(path.getFirst())))
                .on(
                        "POST",
                        TOPIC + "/partitions",
                        (call, path) -> Json.response(settings.addPartitions(path.getFirst(), Json.body(call))))
                .on("GET", TOPIC + "/config", (_, path) -> Json.response(settings.describe(path.getFirst())))
                .on(
                        "PUT",
                        TOPIC + "/config",
                        (call, path) -> Json.response(settings.change(path.getFirst(), Json.body(call))))
                .on("GET", TOPIC + "/records", (call, path) -> Json.response(records.read(path.getFirst(), call)))
                // POST carries the user's converter settings, which may contain passwords and must not be in a URL.
                .on("POST", TOPIC + "/records", (call, path) -> Json.response(records.read(path.getFirst(), call)))
                .on("POST", TOPIC + "/export", (call, path) -> Json.response(export.next(path.getFirst(), call)))
                .on("GET", RECORD, (_, path) -> Json.response(RecordJson.of(stored.get(path))))
                .on("GET", RECORD + "/key", (_, path) -> StoredRecords.download(stored.get(path), Part.KEY))
                .on("GET", RECORD + "/value", (_, path) -> StoredRecords.download(stored.get(path), Part.VALUE))
                .on(
                        "POST",
                        RECORD + "/copies",
                        (call, path) -> Json.response(stored.resend(stored.get(path), Json.body(call))))
                .on(
                        "POST",
                        TOPIC + "/written",
                        (call, path) -> Json.response(records.serializeOne(path.getFirst(), call)))
                .on(
                        "POST",
                        TOPIC + "/writings",
                        (call, path) -> Json.response(records.serializeAll(path.getFirst(), call)))
                .on(
                        "POST",
                        TOPIC + "/readings",
                        (call, path) -> Json.response(converters.read(path.getFirst(), Json.body(call))))
                .on("GET", "/console/data/converters", (_, _) -> Json.response(converters.names()))
                .on("GET", "/console/data/groups", (_, _) -> Json.response(groups.list()))
                .on("GET", GROUP, (_, path) -> Json.response(groups.get(path.getFirst())))
                .on("DELETE", GROUP, (_, path) -> Json.response(reset.delete(path.getFirst())))
                .on(
                        "POST",
                        GROUP + "/offsets",
                        (call, path) -> Json.response(reset.apply(path.getFirst(), Json.body(call))))
                .on("GET", ACLS, (_, _) -> Json.response(acls.all()))
                .on("POST", ACLS, (call, _) -> Json.response(acls.create(Json.body(call))))
                .on("DELETE", ACLS, (call, _) -> Json.response(acls.delete(call)))
                .on("GET", "/console/data/node", (_, _) -> Json.response(metrics.snapshot()))
                .on("POST", "/console/data/plugins", (call, _) -> Json.response(plugins.install(Json.body(call))));
    }

    @Override
    public Set<String> paths() {
        return Set.of("console/data");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return routes.dispatch(call);
        } catch (ApiException e) {
            throw new HttpError(status(e), e.getMessage());
        } catch (IllegalStateException e) {
            // The client may have been closed because the node is stopping; broker() then throws a 503.
            clients.broker();
            throw e;
        }
    }

    private static int status(ApiException e) {
        return switch (e) {
            case UnknownTopicOrPartitionException _, GroupIdNotFoundException _ -> 404;
            case GroupNotEmptyException _,
                    UnknownMemberIdException _,
                    TopicExistsException _,
                    SecurityDisabledException _ -> 409;
            case AuthorizationException _ -> 403;
            case RetriableException _ -> 503;
            default -> 400;
        };
    }

    /** Returns the response of a successful change that has no result. */
    static ObjectNode done() {
        return Json.object().put("done", true);
    }
}
