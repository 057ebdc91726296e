package io.millrace.remote;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.util.Set;

/** Explains why a node without a broker has no {@code /mirrors}. */
record MirrorsUnsupported() implements HttpResource {

    @Override
    public Set<String> paths() {
        return Set.of("mirrors");
    }

    @Override
    public HttpAnswer handle(HttpCall call) {
        throw new HttpError(
                404, "mirrors need the built-in broker, and this node runs with --kafka; use a node without it");
    }
}
