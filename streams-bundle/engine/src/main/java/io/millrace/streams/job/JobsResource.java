package io.millrace.streams.job;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.plugin.Plugin;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** {@code /jobs} as far as it is about this node: list, look, create, delete, restart. */
final class JobsResource {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final Jobs jobs;
    private final RestJobRegistry made;
    private final Path given;

    /** @param given folder of the files that ask for the other jobs */
    JobsResource(Jobs jobs, RestJobRegistry made, Path given) {
        this.jobs = jobs;
        this.made = made;
        this.given = given;
    }

    HttpAnswer list() {
        return json(200, MAPPER.createArrayNode().addAll(jobs.list().stream().map(JobsResource::describe).toList()));
    }

    HttpAnswer status(String name) {
        return json(200, describe(job(name)));
    }

    HttpAnswer plan(HttpCall call, String name) {
        return plan(call, run(name), job(name).secrets());
    }

    HttpAnswer stores(String name) {
        return json(200, run(name).stores().keySet());
    }

    HttpAnswer lookUp(HttpCall call, String name, String store) throws IOException {
        String key = call.parameter("key").orElseThrow(() -> new HttpError(400, "the query parameter key is missing; add ?key=.."));
        return HttpAnswer.json(200, run(name).ask(store, key));
    }

    HttpAnswer restart(String name) throws IOException {
        job(name);
        jobs.restart(name);
        return HttpAnswer.empty(204);
    }

    /** Scans this node's partitions of the store that the call names. */
    StorePage scan(HttpCall call, StoreScan scan) {
        return run(call.path().get(1)).scan(call.path().get(3), scan);
    }

    private Job job(String name) {
        return jobs.get(name).orElseThrow(() -> new HttpError(404, "job " + name + " does not exist"));
    }

    private Run run(String name) {
        Job job = job(name);
        Run run = job.run();
        if (run == null) {
            throw new HttpError(409, "job " + name + " is " + job.status().state() + ": " + job.status().detail());
        }
        return run;
    }

    private static HttpAnswer plan(HttpCall call, Run run, JobSecrets secrets) {
        boolean drawn = call.parameter("format").map("mermaid"::equals).orElse(call.headers().getOrDefault("accept", "").contains("mermaid"));
        return new HttpAnswer(200, Map.of("Content-Type", drawn ? "text/vnd.mermaid; charset=utf-8" : "text/plain; charset=utf-8"),
                secrets.mask(drawn ? run.definition().drawing(run.spec.name()) : run.definition().text(run.spec.name())).getBytes(StandardCharsets.UTF_8));
    }

    /** @param mainJob the name in {@code POST /jobs/{name}/run}, which needs more rights because it can run any class of a plugin; else null */
    HttpAnswer create(HttpCall call, String mainJob) throws IOException {
        JobSpec spec;
        try {
            spec = JobSpec.read(call.body(), "the request");
        } catch (IllegalArgumentException e) {
            throw new HttpError(400, e.getMessage());
        }
        if (spec.isBuiltIn()) {
            throw new HttpError(400, "a job of the kind " + spec.job() + " is created by a SQL statement");
        }
        if (mainJob == null && spec.main().isPresent()) {
            throw new HttpError(400, "a job that runs main() is created with POST /jobs/" + spec.name() + "/run");
        }
        if (mainJob != null && !(spec.main().isPresent() && spec.name().equals(mainJob))) {
            throw new HttpError(400, "the request must have the field plugin, and the name " + mainJob);
        }
        Optional<String> compare = call.parameter("compare");
        if (compare.isPresent() && mainJob == null) {
            throw new HttpError(400, "the query parameter compare is supported only by POST /jobs/{name}/run");
        }
        if (compare.isPresent()) {
            if (!Boolean.parseBoolean(compare.get())) {
                throw new HttpError(400, "the query parameter compare must be true, or left out");
            }
            return json(200, Map.of("different", job(spec.name()).spec().differences(spec)));
        }
        if (!made.create(spec)) {
            throw new HttpError(409, "job " + spec.name() + " already exists; delete it first or choose another name");
        }
        return json(201, describe(job(spec.name())));
    }

    HttpAnswer delete(String name) throws IOException {
        if (job(name).isFromFile()) {
            throw new HttpError(409, "job " + name + " is defined by a file in " + given + "; remove the file and restart the node");
        }
        if (job(name).spec().isBuiltIn()) {
            throw new HttpError(409, "job " + name + " belongs to a SQL object; remove it with DROP MATERIALIZED VIEW or DROP SINK");
        }
        made.delete(name);
        return HttpAnswer.empty(204);
    }

    private static ObjectNode describe(Job job) {
        Run run = job.run();
        Plugin plugin = job.plugin();
        Run.Status status = job.status();
        ObjectNode node = MAPPER.createObjectNode();
        node.put("name", job.spec().name());
        node.put("job", job.spec().job());
        node.set("config", MAPPER.valueToTree(job.secrets().redacted().config()));
        job.secrets().redacted().mainFields().forEach((field, value) -> node.set(field, MAPPER.valueToTree(value)));
        node.put("state", status.state().name());
        node.put("detail", status.detail());
        if (plugin != null) {
            node.put("plugin", plugin.name());
            node.put("plugin_version", plugin.version());
        }
        if (run != null) {
            if (run.definition() instanceof Definition.Main main) {
                node.set("application_ids", MAPPER.valueToTree(main.applications().keySet()));
            }
            node.put("engine", run.definition().engine());
            node.set("reads", MAPPER.valueToTree(run.definition().reads()));
            node.set("writes", MAPPER.valueToTree(run.definition().writes()));
            node.set("internal_topics", MAPPER.valueToTree(run.definition().internalTopics(job.spec().name())));
            Worker.Progress progress = run.progress();
            node.put("tasks", run.tasks());
            node.put("restarts", run.restarts());
            node.put("records", progress.processed());
            node.put("records_per_second", Math.round(run.rate()));
            node.put("lag", progress.lag());
            node.put("late_records", progress.late());
            node.put("dropped_records", progress.dropped());
            node.put("state_entries", progress.stateEntries());
        }
        return node;
    }

    private static HttpAnswer json(int status, Object body) {
        try {
            return HttpAnswer.json(status, MAPPER.writeValueAsBytes(body));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
