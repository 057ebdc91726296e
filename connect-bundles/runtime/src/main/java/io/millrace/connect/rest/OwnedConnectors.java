package io.millrace.connect.rest;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.herder.Herder;

/** Keeps clients from deleting a connector that is a part of another object. */
final class OwnedConnectors {
    private OwnedConnectors() {}

    static void requireDeletable(HttpCall call, String name, Herder herder) {
        String owner = call.isExternal() && herder.find(name).isPresent()
                ? herder.config(name).get(ConnectorConfig.OWNER)
                : null;
        if (owner != null) {
            throw new HttpError(409, "connector " + name + " is a part of " + owner + "; drop that instead");
        }
    }
}
