package io.millrace.console.data;

import static io.millrace.api.http.Permission.VIEW;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.millrace.api.broker.SharePartitions;
import io.millrace.api.broker.SharePartitions.Partition;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.RouteTable;
import io.millrace.caller.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.BundleContext;

/** What only the leaders of a queue's partitions know. Serves this node's part, and collects that of the others. */
public record QueuePartitions(BundleContext context) implements HttpResource {

    public static final String PATH = "share-partitions";
    public static final RouteTable<QueuePartitions> ROUTES = RouteTable.of(routes -> routes.on(
            "GET /" + PATH,
            VIEW,
            (self, _, _) -> HttpAnswer.json(
                    200,
                    Json.MAPPER.writeValueAsBytes(
                            self.local().map(SharePartitions::list).orElse(List.of())))));

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Returns the partitions of all nodes that respond; none on an external Kafka cluster. Applies no ACLs. */
    List<Partition> all() throws InterruptedException {
        Optional<SharePartitions> local = local();
        if (local.isEmpty()) {
            return List.of();
        }
        List<Partition> all = new ArrayList<>(local.get().list());
        Optional<OtherNodes> others = service(OtherNodes.class);
        if (others.isPresent()) {
            others.get().ask("GET", "/" + PATH, Map.of(), TIMEOUT).values().stream()
                    .filter(response -> response.status() == 200)
                    .forEach(response -> all.addAll(parse(response)));
        }
        return all;
    }

    private static List<Partition> parse(HttpAnswer response) {
        try {
            return Json.MAPPER
                    .readerForListOf(Partition.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<SharePartitions> local() {
        return service(SharePartitions.class);
    }

    private <S> Optional<S> service(Class<S> type) {
        return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
    }

    @Override
    public Set<String> paths() {
        return Set.of(PATH);
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }
}
