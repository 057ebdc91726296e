package io.millrace.broker.mirror.control;

import io.millrace.api.http.HttpError;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.SourceSettings;
import io.millrace.broker.settings.HostPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;

/** Creates or changes one mirror, after it has checked the request and the source. Blocks. */
final class MirrorSetup {

    private final MirrorControl.Node node;
    private final ClusterMetadata metadata;
    private final Target target;
    private final Findings findings = new Findings();
    private final List<TopicPlanner.Step> steps = new ArrayList<>();

    MirrorSetup(MirrorControl control, String name) {
        node = control.node();
        metadata = node.metadata();
        target = control.target(name);
    }

    Map<String, Object> create(RequestBody body) {
        if (!target.name().matches("[A-Za-z0-9][\\w.-]{0,63}")) {
            throw new HttpError(400, "a mirror's name has up to 64 letters, digits, '.', '_' and '-'");
        }
        checkNew(metadata.image());
        boolean isFailback = body.flag("failback");
        boolean onlyChecks = body.flag("check_only");
        Mirror requested = changed(new Mirror(target.name(), "", Map.of(), "", 0, Map.of()), body);
        Optional<String> clusterId = checkSource(requested, null);
        for (TopicPlanner.Step step : steps) {
            if (step instanceof TopicPlanner.Clash clash && !isFailback) {
                findings.problems().add(clash.describe());
            }
        }
        if (clusterId.isPresent() && findings.problems().isEmpty() && !onlyChecks) {
            Mirror mirror = new Mirror(
                    requested.name(),
                    requested.bootstrap(),
                    requested.settings(),
                    clusterId.get(),
                    requested.bytesPerSecond(),
                    requested.options());
            metadata.decide(image -> {
                checkNew(image);
                return List.of(mirror.record());
            });
        }
        return result();
    }

    private void checkNew(ClusterImage image) {
        if (Mirror.of(image, target.name()).isPresent()) {
            throw new HttpError(409, "mirror " + target.name() + " already exists; change it with update");
        }
        if (MetadataVersion.usable(image) < MetadataVersion.TIERED_STORAGE) {
            throw new HttpError(409, "mirrors require that all nodes run this release; upgrade the others first");
        }
    }

    /** Only a new address or new credentials must work, so that the rest can change while the source is away. */
    Map<String, Object> update(RequestBody body) {
        Mirror before = target.mirror();
        if (target.config().hasEnded()) {
            throw new HttpError(409, "mirror " + target.name() + " was promoted; delete it and create a new one");
        }
        Mirror after = changed(before, body);
        boolean isUsable = (after.bootstrap().equals(before.bootstrap())
                        && after.settings().equals(before.settings()))
                || checkSource(after, before.sourceClusterId()).isPresent();
        if (isUsable) {
            findings.warnings().addAll(findings.problems());
            findings.problems().clear();
            metadata.decide(image -> List.of(changed(target.mirror(image), body).record()));
        }
        return result();
    }

    private Mirror changed(Mirror mirror, RequestBody body) {
        Map<String, String> settings = body.settings("client_config").orElse(mirror.settings());
        Map<String, String> options = new HashMap<>(mirror.options());
        try {
            String bootstrap = Arrays.stream(
                            body.text("source", mirror.bootstrap()).split(",", -1))
                    .map(address -> HostPort.parse("source", address.strip()).toString())
                    .collect(Collectors.joining(","));
            body.settings("config").orElse(Map.of()).forEach((name, value) -> {
                MirrorConfig.check(name, value);
                options.put(name, value);
            });
            options.values().removeIf(String::isEmpty);
            SourceSettings.check(settings);
            var _ = new AdminClientConfig(SourceSettings.forClient(bootstrap, settings));
            MirrorConfig config = new MirrorConfig(options, node.schemasTopic());
            metadata.topicChanges().checkConfig(target.name(), config.topicOverrides());
            checkTarget(config);
            long bandwidth = Long.parseLong(config.values().get(MirrorConfig.BANDWIDTH));
            return new Mirror(mirror.name(), bootstrap, settings, mirror.sourceClusterId(), bandwidth, options);
        } catch (IllegalArgumentException | IllegalStateException | KafkaException e) {
            throw new HttpError(400, e.getMessage());
        }
    }

    private void checkTarget(MirrorConfig config) {
        if (config.followsAcls() && !node.enforcesAcls()) {
            throw new HttpError(400, "acls requires a secured cluster; run 'millrace secure' first, or leave it out");
        }
        int nodes = node.cluster().nodes().size();
        if (config.replicationFactor() > nodes) {
            throw new HttpError(400, "replication.factor exceeds the " + nodes + " node(s) of this cluster; lower it");
        }
    }

    /** Returns the source's cluster id; empty if the source cannot be used. */
    private Optional<String> checkSource(Mirror mirror, String expectedClusterId) {
        MirrorConfig config = new MirrorConfig(mirror.options(), node.schemasTopic());
        try (SourceConnection source = new SourceConnection(mirror.bootstrap(), mirror.settings())) {
            SourceState state = source.read(
                    expectedClusterId,
                    config,
                    target.topics(Target.FOLLOWING),
                    target.topics(Phase.PROMOTED)::contains);
            if (state.clusterId() == null || state.clusterId().equals(metadata.clusterId())) {
                findings.problems()
                        .add(mirror.bootstrap()
                                + (state.clusterId() == null ? " has no cluster id" : " is this cluster")
                                + "; name the brokers of another cluster");
                return Optional.empty();
            }
            findings.addAll(state.findings());
            if (state.topics().isEmpty() && findings.unhealthy().isEmpty()) {
                findings.notes().add("no topic that the source's user may describe matches yet");
            }
            steps.addAll(target.plan(config, state.topics().values(), findings));
            return Optional.of(state.clusterId());
        } catch (SourceConnection.Unavailable e) {
            findings.problems().add(e.getMessage());
            return Optional.empty();
        }
    }

    private Map<String, Object> result() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", target.name());
        json.put(
                "topics",
                steps.stream().map(step -> step.topic().name()).distinct().toList());
        return findings.addTo(json);
    }
}
