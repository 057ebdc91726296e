package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import io.millrace.console.route.Routes;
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

/** {@code /console/data}: for the page alone, and changed with it. */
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
        NodeFigures figures = new NodeFigures(clients, traffic, disks);
        MavenPlugins plugins = new MavenPlugins(context, config.home().resolve("lib/maven"), config.data().resolve("plugins/uploads"));
        routes.on("GET", "/console/data/topics", (_, _) -> Json.answer(topics.all()))
                .on("POST", "/console/data/topics", (call, _) -> Json.answer(settings.create(Json.body(call))))
                .on("GET", TOPIC, (_, path) -> Json.answer(topics.one(path.getFirst())))
                .on("DELETE", TOPIC, (_, path) -> Json.answer(settings.delete(path.getFirst())))
                .on("POST", TOPIC + "/partitions", (call, path) -> Json.answer(settings.addPartitions(path.getFirst(), Json.body(call))))
                .on("GET", TOPIC + "/config", (_, path) -> Json.answer(settings.of(path.getFirst())))
                .on("PUT", TOPIC + "/config", (call, path) -> Json.answer(settings.change(path.getFirst(), Json.body(call))))
                .on("GET", TOPIC + "/records", (call, path) -> Json.answer(records.read(path.getFirst(), call)))
                // With the converters that somebody chose: their settings may have passwords, which do not belong into an address.
                .on("POST", TOPIC + "/records", (call, path) -> Json.answer(records.read(path.getFirst(), call)))
                .on("POST", TOPIC + "/export", (call, path) -> Json.answer(export.next(path.getFirst(), call)))
                .on("GET", RECORD, (_, path) -> Json.answer(RecordJson.of(stored.at(path))))
                .on("GET", RECORD + "/key", (_, path) -> StoredRecords.download(stored.at(path), Part.KEY))
                .on("GET", RECORD + "/value", (_, path) -> StoredRecords.download(stored.at(path), Part.VALUE))
                .on("POST", RECORD + "/copies", (call, path) -> Json.answer(stored.resend(stored.at(path), Json.body(call))))
                .on("POST", TOPIC + "/written", (call, path) -> Json.answer(records.written(path.getFirst(), call)))
                .on("POST", TOPIC + "/writings", (call, path) -> Json.answer(records.writings(path.getFirst(), call)))
                .on("POST", TOPIC + "/readings", (call, path) -> Json.answer(converters.read(path.getFirst(), Json.body(call))))
                .on("GET", "/console/data/converters", (_, _) -> Json.answer(converters.names()))
                .on("GET", "/console/data/groups", (_, _) -> Json.answer(groups.all()))
                .on("GET", GROUP, (_, path) -> Json.answer(groups.one(path.getFirst())))
                .on("DELETE", GROUP, (_, path) -> Json.answer(reset.delete(path.getFirst())))
                .on("POST", GROUP + "/offsets", (call, path) -> Json.answer(reset.apply(path.getFirst(), Json.body(call))))
                .on("GET", ACLS, (_, _) -> Json.answer(acls.all()))
                .on("POST", ACLS, (call, _) -> Json.answer(acls.create(Json.body(call))))
                .on("DELETE", ACLS, (call, _) -> Json.answer(acls.delete(call)))
                .on("GET", "/console/data/node", (_, _) -> Json.answer(figures.now()))
                .on("POST", "/console/data/plugins", (call, _) -> Json.answer(plugins.deliver(Json.body(call))));
    }

    @Override
    public Set<String> paths() {
        return Set.of("console/data");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return routes.answer(call);
        } catch (ApiException refused) {
            throw new HttpError(status(refused), refused.getMessage());
        } catch (IllegalStateException closed) {
            // A client that is closed under a request, because the node stops.
            clients.broker();
            throw closed;
        }
    }

    private static int status(ApiException refused) {
        return switch (refused) {
            case UnknownTopicOrPartitionException _, GroupIdNotFoundException _ -> 404;
            case GroupNotEmptyException _, UnknownMemberIdException _, TopicExistsException _, SecurityDisabledException _ -> 409;
            case AuthorizationException _ -> 403;
            case RetriableException _ -> 503;
            default -> 400;
        };
    }

    /** What a change answers that has nothing to tell. */
    static ObjectNode done() {
        return Json.object().put("done", true);
    }
}
