package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.HostNetwork;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The objects that {@code helm template} renders, and what a kubelet would make of their pod template. */
record HelmRelease(List<JsonNode> objects) {

    static final Path CHART = Millrace.home().resolve("helm/millrace");
    static final String NAMESPACE = "shop";
    /** A chart that prints a file's YAML documents as JSON, which saves the tests a YAML library. */
    private static final String TO_JSON = """
        {{- range regexSplit "(?m)^---$" (.Files.Get "rendered") -1 }}
        {{- with fromYaml . }}
        ---
        {{ toJson . }}
        {{- end }}
        {{- end }}
        """;

    static Result helm(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("helm"));
        command.addAll(List.of(arguments));
        return Result.of(Duration.ofMinutes(2), command, Map.of());
    }

    /** @param values as for {@code --set} */
    static HelmRelease render(Path directory, String values) throws IOException, InterruptedException {
        return of(directory, helm("template", "millrace", CHART.toString(), "--namespace", NAMESPACE, "--set", values));
    }

    /** Installs or upgrades the release, so that the server validates it and the chart sees the earlier secrets. */
    static HelmRelease upgrade(Path directory, ApiServer server, Path chart, String values)
            throws IOException, InterruptedException {
        Result upgraded = server.upgrade(chart, values);
        assertThat(upgraded.exitCode()).as(upgraded.output()).isZero();
        return of(directory, server.run("helm get manifest millrace"));
    }

    private static HelmRelease of(Path directory, Result rendered) throws IOException, InterruptedException {
        assertThat(rendered.exitCode()).as(rendered.output()).isZero();
        Path converter = Files.createTempDirectory(directory, "converter");
        Files.writeString(converter.resolve("Chart.yaml"), "apiVersion: v2\nname: json\nversion: 1.0.0\n");
        Files.writeString(converter.resolve("rendered"), rendered.output());
        Files.writeString(Files.createDirectory(converter.resolve("templates")).resolve("all.yaml"), TO_JSON);
        List<JsonNode> objects = new ArrayList<>();
        for (String line :
                helm("template", converter.toString()).output().lines().toList()) {
            if (line.startsWith("{")) {
                objects.add(new ObjectMapper().readTree(line));
            }
        }
        return new HelmRelease(objects);
    }

    JsonNode object(String kind, String name) {
        return objects(kind).stream()
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the chart has no " + kind + " " + name));
    }

    List<JsonNode> objects(String kind) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .toList();
    }

    String secret(String name, String key) {
        String encoded = object("Secret", name).path("data").path(key).asText();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    /** The first pod that has all the labels that a Service selects. */
    int selectedPod(JsonNode service) {
        return IntStream.range(0, statefulSet().path("replicas").asInt())
                .filter(pod -> {
                    ObjectNode labels =
                            statefulSet().at("/template/metadata/labels").deepCopy();
                    labels.put("statefulset.kubernetes.io/pod-name", "millrace-" + pod);
                    return labels.properties()
                            .containsAll(service.at("/spec/selector").properties());
                })
                .findFirst()
                .orElseThrow();
    }

    JsonNode statefulSet() {
        return object("StatefulSet", "millrace").path("spec");
    }

    JsonNode container() {
        return statefulSet().at("/template/spec/containers/0");
    }

    int user() {
        return statefulSet().at("/template/spec/securityContext/runAsUser").asInt();
    }

    /** The name that the cluster's DNS gives a pod of the StatefulSet. */
    String hostName(int pod) {
        return "millrace-" + pod + "." + statefulSet().path("serviceName").asText() + "." + NAMESPACE
                + ".svc.cluster.local";
    }

    /** @param data the pod's persistent volume */
    Container pod(int pod, HostNetwork.Host host, Path data, Path hosts) throws IOException {
        Map<String, Path> byName = new HashMap<>(
                Map.of(statefulSet().at("/volumeClaimTemplates/0/metadata/name").asText(), data));
        for (JsonNode volume : statefulSet().at("/template/spec/volumes")) {
            byName.put(volume.path("name").asText(), create(volume, data.getParent()));
        }
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode mount : container().path("volumeMounts")) {
            mounts.put(
                    mount.path("mountPath").asText(),
                    byName.get(mount.path("name").asText()));
        }
        return new Container(host, user(), environment(pod), mounts, hosts);
    }

    private Map<String, String> environment(int pod) {
        Map<String, String> fields = Map.of(
                "metadata.name",
                "millrace-" + pod,
                "metadata.labels['topology.kubernetes.io/zone']",
                "zone-" + pod % 3);
        Map<String, String> environment = new LinkedHashMap<>();
        for (JsonNode variable : container().path("env")) {
            String value = variable.has("value")
                    ? variable.path("value").textValue()
                    : fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asText());
            for (Map.Entry<String, String> earlier : environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            environment.put(variable.path("name").asText(), value);
        }
        return environment;
    }

    /** Lays out a secret or config map as the kubelet does: each key is a link into a hidden directory. */
    private Path create(JsonNode volume, Path parent) throws IOException {
        Path directory = Container.volume(parent, user());
        if (volume.has("emptyDir")) {
            return directory;
        }
        boolean isSecret = volume.has("secret");
        JsonNode source = isSecret
                ? object("Secret", volume.at("/secret/secretName").asText())
                : object("ConfigMap", volume.at("/configMap/name").asText());
        Path files = Files.createDirectory(directory.resolve("..2026_01_01"));
        Files.createSymbolicLink(directory.resolve("..data"), files.getFileName());
        for (Map.Entry<String, JsonNode> entry : source.path("data").properties()) {
            String text = entry.getValue().asText();
            Files.write(
                    files.resolve(entry.getKey()),
                    isSecret ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8));
            Files.createSymbolicLink(directory.resolve(entry.getKey()), Path.of("..data", entry.getKey()));
        }
        return directory;
    }
}
