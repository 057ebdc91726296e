package io.millrace.console.data;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.AUTHENTICATED;
import static io.millrace.api.http.Permission.VIEW;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.List;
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
    private static final String RECORD = TOPIC + "/records/*/*";
    private static final String GROUP = "/console/data/groups/*";

    /** Most routes need only authentication, because their Kafka clients act as the caller. */
    public static final RouteTable<PageData> ROUTES = RouteTable.of(routes -> {
        get(routes, "/console/data/topics", (self, _, _) -> self.topics.list());
        send(routes, "POST /console/data/topics", (self, call, _) -> self.settings.create(Json.body(call)));
        get(routes, TOPIC, (self, _, path) -> self.topics.get(path.getFirst()));
        send(routes, "DELETE " + TOPIC, (self, _, path) -> self.settings.delete(path.getFirst()));
        send(
                routes,
                "POST " + TOPIC + "/partitions",
                (self, call, path) -> self.settings.addPartitions(path.getFirst(), Json.body(call)));
        get(routes, TOPIC + "/config", (self, _, path) -> self.settings.describe(path.getFirst()));
        send(
                routes,
                "PUT " + TOPIC + "/config",
                (self, call, path) -> self.settings.change(path.getFirst(), Json.body(call)));
        get(routes, TOPIC + "/records", (self, call, path) -> self.records.read(path.getFirst(), call));
        // POST carries the user's converter settings, which may contain passwords and must not be in a URL.
        send(routes, "POST " + TOPIC + "/records", (self, call, path) -> self.records.read(path.getFirst(), call));
        send(routes, "POST " + TOPIC + "/export", (self, call, path) -> self.export.next(path.getFirst(), call));
        get(routes, RECORD, (self, _, path) -> RecordJson.of(self.stored.get(path)));
        routes.on(
                "GET " + RECORD + "/key",
                AUTHENTICATED,
                (self, _, path) -> StoredRecords.download(self.stored.get(path), Part.KEY));
        routes.on(
                "GET " + RECORD + "/value",
                AUTHENTICATED,
                (self, _, path) -> StoredRecords.download(self.stored.get(path), Part.VALUE));
        send(
                routes,
                "POST " + RECORD + "/copies",
                (self, call, path) -> self.stored.resend(self.stored.get(path), Json.body(call)));
        send(
                routes,
                "POST " + TOPIC + "/written",
                (self, call, path) -> self.records.serializeOne(path.getFirst(), call));
        send(
                routes,
                "POST " + TOPIC + "/writings",
                (self, call, path) -> self.records.serializeAll(path.getFirst(), call));
        send(
                routes,
                "POST " + TOPIC + "/readings",
                (self, call, path) -> self.converters.read(path.getFirst(), Json.body(call)));
        get(routes, "/console/data/converters", (self, _, _) -> self.converters.names());
        get(routes, "/console/data/groups", (self, _, _) -> self.groups.list());
        get(routes, GROUP, (self, _, path) -> self.groups.get(path.getFirst()));
        send(routes, "DELETE " + GROUP, (self, _, path) -> self.reset.delete(path.getFirst()));
        send(
                routes,
                "POST " + GROUP + "/offsets",
                (self, call, path) -> self.reset.apply(path.getFirst(), Json.body(call)));
        get(routes, "/console/data/acls", (self, _, _) -> self.acls.all());
        send(routes, "POST /console/data/acls", (self, call, _) -> self.acls.create(Json.body(call)));
        send(routes, "DELETE /console/data/acls", (self, call, _) -> self.acls.delete(call));
        routes.on("GET /console/data/node", VIEW, (self, _, _) -> Json.response(self.metrics.snapshot()));
        routes.on(
                "POST /console/data/plugins",
                ADMINISTER,
                Body.JSON,
                (self, call, _) -> Json.response(self.plugins.install(Json.body(call))));
    });

    private interface JsonHandler {
        JsonNode handle(PageData self, HttpCall call, List<String> path) throws Exception;
    }

    private final Topics topics;
    private final TopicSettings settings;
    private final Groups groups;
    private final GroupReset reset;
    private final Converters converters;
    private final Records records;
    private final RecordExport export;
    private final StoredRecords stored;
    private final Acls acls;
    private final NodeMetrics metrics;
    private final MavenPlugins plugins;
    private final KafkaClients clients;

    public PageData(BundleContext context, NodeConfig config, KafkaClients clients) {
        this.clients = clients;
        Disks disks = new Disks(clients);
        Traffic traffic = new Traffic(context);
        topics = new Topics(clients, disks, traffic);
        settings = new TopicSettings(clients, topics);
        groups = new Groups(clients, topics, new Queues(clients, topics, new QueuePartitions(context)));
        reset = new GroupReset(clients);
        converters = new Converters(context, clients);
        records = new Records(clients, converters);
        export = new RecordExport(clients, converters);
        stored = new StoredRecords(clients, topics);
        acls = new Acls(clients);
        metrics = new NodeMetrics(clients, traffic, disks);
        plugins = new MavenPlugins(
                context, config.home().resolve("lib/maven"), config.data().resolve("plugins/uploads"));
    }

    private static void get(RouteTable.Builder<PageData> routes, String path, JsonHandler handler) {
        routes.on(
                "GET " + path, AUTHENTICATED, (self, call, names) -> Json.response(handler.handle(self, call, names)));
    }

    private static void send(RouteTable.Builder<PageData> routes, String route, JsonHandler handler) {
        routes.on(
                route,
                AUTHENTICATED,
                Body.JSON,
                (self, call, names) -> Json.response(handler.handle(self, call, names)));
    }

    @Override
    public Set<String> paths() {
        return Set.of("console/data");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return ROUTES.dispatch(this, call);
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
