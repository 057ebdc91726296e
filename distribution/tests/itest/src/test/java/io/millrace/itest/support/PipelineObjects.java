package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Reads the objects of {@code GET /pipeline}. */
public record PipelineObjects(Callable<JsonNode> request) {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    public static PipelineObjects of(Millrace node) {
        return new PipelineObjects(() -> node.get("/pipeline"));
    }

    public static PipelineObjects of(SecuredNode node) {
        return new PipelineObjects(() -> new ObjectMapper().readTree(node.succeed("GET", "/pipeline", "")));
    }

    /** @param ref such as {@code job sales} */
    public JsonNode await(String ref, Predicate<JsonNode> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Object last = null;
        while (System.nanoTime() - deadline < 0) {
            try {
                JsonNode pipeline = request.call();
                last = pipeline;
                for (JsonNode object : pipeline.path("objects")) {
                    if (ref(object).equals(ref) && condition.test(object)) {
                        return object;
                    }
                }
            } catch (IOException e) {
                last = e;
            }
            Pause.aMoment();
        }
        return fail("%s is not as expected: %s", ref, last);
    }

    public JsonNode awaitFresh(String ref) throws Exception {
        return await(
                ref,
                object -> object.path("problem").isNull()
                        && object.path("freshness_seconds").asDouble(-1) == 0);
    }

    public JsonNode awaitCause(String ref, String cause) throws Exception {
        return await(ref, object -> object.at("/problem/cause").asText().contains(cause));
    }

    /** @param field {@code inputs}, {@code outputs} or {@code parts} */
    public static List<String> refs(JsonNode object, String field) {
        return object.path(field).valueStream().map(PipelineObjects::ref).toList();
    }

    private static String ref(JsonNode ref) {
        return ref.path("kind").asText() + " " + ref.path("name").asText();
    }
}
