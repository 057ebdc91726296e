package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW_DETAILS;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.connect.herder.ConnectorDetails;
import io.millrace.connect.herder.Copies;
import io.millrace.connect.herder.Herder;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code /connectors/NAME/details} and {@code /connectors/NAME/signals}: connector-specific details and signals. */
final class DetailsRest {

    private final ConnectorDetails details;
    private final Copies copies;

    DetailsRest(Herder herder) {
        this.details = new ConnectorDetails(herder);
        this.copies = new Copies(herder);
    }

    static void declare(RouteTable.Builder<DetailsRest> routes) {
        routes.on("GET /connectors/*/details", VIEW_DETAILS, (self, call, path) -> self.details(call, path.getFirst()))
                .on(
                        "POST /connectors/*/signals",
                        OPERATE,
                        Body.JSON,
                        (self, call, path) -> self.signal(call, path.getFirst()));
    }

    /** A copy's status quotes rows, and Debezium's notifications quote the keys that a snapshot has reached. */
    private HttpAnswer details(HttpCall call, String name) throws InterruptedException {
        if (call.isRestricted() && copies.names().contains(name)) {
            throw new HttpError(
                    403,
                    "the details of copy " + name
                            + " may quote rows; they require the DescribeConfigs permission on the cluster");
        }
        Object result = details.of(name);
        if (call.isRestricted() && result instanceof Map<?, ?> fields) {
            Map<Object, Object> visible = new LinkedHashMap<>(fields);
            visible.replace("notifications", List.of());
            return Json.answer(200, visible);
        }
        return Json.answer(200, result);
    }

    private HttpAnswer signal(HttpCall call, String name) throws IOException, InterruptedException {
        if (!MediaTypes.hasBody(call)) {
            return Json.answer(202, details.signal(name, signalFromQuery(call)));
        }
        if (!(Json.plain(Json.body(call.body())) instanceof Map<?, ?> signal)) {
            throw new HttpError(400, "the body must have the form {\"type\": \"...\", \"data\": {...}}");
        }
        return Json.answer(202, details.signal(name, signal));
    }

    /** {@code ?type=execute-snapshot&data-collections=public.orders}: everything but the type is data. */
    private static Map<String, Object> signalFromQuery(HttpCall call) {
        Map<String, Object> signal = new LinkedHashMap<>();
        Map<String, Object> data = new LinkedHashMap<>();
        call.query()
                .forEach((name, values) -> (name.equals("type") ? signal : data)
                        .put(name, values.size() == 1 ? values.getFirst() : values));
        signal.put("data", data);
        return signal;
    }
}
