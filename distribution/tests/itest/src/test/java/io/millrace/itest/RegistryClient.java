package io.millrace.itest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.time.Duration;

/** Requests to the built-in schema registry of a node. An error response is an {@link IOException}. */
record RegistryClient(Millrace node) {

    /** Returns the body of a request that carries a schema. Single quotes in the schema stand for double quotes. */
    static String body(String type, String schema) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", type)
                .put("schema", schema.replace('\'', '"'))
                .toString();
    }

    /** Returns an Avro schema that differs for each number. */
    static String numbered(int number) {
        return "{\"type\":\"fixed\",\"name\":\"f\",\"size\":" + number + "}";
    }

    /** Waits for the bundle, which starts after the node reports that it is ready. */
    static RegistryClient of(Millrace node) {
        node.await("the schema registry", Duration.ofMinutes(2), () -> node.answers("/schemas/types"));
        return new RegistryClient(node);
    }

    int register(String subject, String type, String schema) throws IOException, InterruptedException {
        return node.send("POST", "/subjects/" + subject + "/versions", body(type, schema))
                .get("id")
                .intValue();
    }

    String schema(int id) throws IOException, InterruptedException {
        return node.get("/schemas/ids/" + id).get("schema").textValue();
    }
}
