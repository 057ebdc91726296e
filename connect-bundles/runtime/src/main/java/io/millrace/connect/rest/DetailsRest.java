package io.millrace.connect.rest;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.connect.herder.ConnectorDetails;
import io.millrace.connect.herder.Herder;
import java.util.LinkedHashMap;
import java.util.Map;

/** {@code /connectors/NAME/details} and {@code /connectors/NAME/signals}: connector-specific details and signals. */
final class DetailsRest {

    private final ConnectorDetails details;

    DetailsRest(Herder herder) {
        this.details = new ConnectorDetails(herder);
    }

    void serve(Routes routes) {
        routes.on("GET", "/connectors/*/details", (_, path) -> Json.answer(200, details.of(path.getFirst())));
        routes.taking("POST", "/connectors/*/signals", (call, path) -> {
            if (!Routes.hasBody(call)) {
                return Json.answer(202, details.signal(path.getFirst(), signalFromQuery(call)));
            }
            if (!(Json.plain(Json.body(call.body())) instanceof Map<?, ?> signal)) {
                throw new HttpError(400, "the body must have the form {\"type\": \"...\", \"data\": {...}}");
            }
            return Json.answer(202, details.signal(path.getFirst(), signal));
        });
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
