package io.millrace.remote;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.util.Set;
import java.util.function.Supplier;

/** Serves the Connect REST paths with status 503 and the reason until the node has joined the group. */
record WaitingResource(Supplier<String> problem) implements HttpResource {

    @Override
    public Set<String> paths() {
        return Set.of("connectors", "connector-plugins");
    }

    @Override
    public HttpAnswer handle(HttpCall call) {
        String reason = problem.get();
        throw new HttpError(503, "this node waits for the Kafka cluster" + (reason.isEmpty() ? "" : ": " + reason));
    }
}
