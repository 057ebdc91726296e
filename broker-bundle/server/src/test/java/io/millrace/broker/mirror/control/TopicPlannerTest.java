package io.millrace.broker.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.config.TopicKeys;
import io.millrace.broker.mirror.MirrorTopic;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.control.TopicPlanner.LocalTopic;
import io.millrace.broker.mirror.control.TopicPlanner.Step;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class TopicPlannerTest {

    private static final Map<String, String> DEFAULTS = Map.of("cleanup.policy", "delete", "retention.ms", "604800000");
    private static final List<String> NAMES = List.of("orders", "orders.eu", "payments", "other");
    private static final List<Map.Entry<String, String>> SETTINGS = List.of(
            Map.entry("retention.ms", "1000"),
            Map.entry("retention.ms", "-1"),
            Map.entry("cleanup.policy", "compact"),
            Map.entry("message.format.version", "3.0-IV1"),
            Map.entry("segment.bytes", "14"),
            Map.entry("remote.storage.enable", "true"));

    private final Map<String, SourceTopic> source = new TreeMap<>();
    private final Map<String, LocalTopic> local = new TreeMap<>();

    private static MirrorConfig config(Map<String, String> options) {
        return new MirrorConfig(options, "_schemas");
    }

    private static TopicSettings settings(Map<String, String> options) {
        return new TopicSettings(config(options), DEFAULTS, values -> {
            Map<String, String> checked = new HashMap<>(values);
            checked.replaceAll((name, value) -> TopicKeys.get(name).check(value));
            return checked;
        });
    }

    @Test
    void wildcardsMatchAnyTextButNoInternalTopics() {
        List<String> all = List.of(
                "orders", "orders.eu", "order", "a.b", "a-b", "_x", "_schemas", "a.set-aside", "connect-configs");
        Map.of(
                        Map.of("topics", "orders.*, a.b"), List.of("orders", "orders.eu", "a.b"),
                        Map.of("topics", "orders*,_x", "exclude.topics", "*.eu"), List.of("orders", "_x"),
                        Map.of("exclude.topics", "o*", "schemas", "true"), List.of("a.b", "a-b", "_schemas"))
                .forEach((options, selected) -> assertThat(all)
                        .filteredOn(config(options)::selectsTopic)
                        .isEqualTo(selected));
    }

    @Test
    void theSourcesDefaultsFollowWhereTheyDifferAndTheTargetKeepsItsOwnSettings() {
        SourceTopic topic = new SourceTopic(
                "orders",
                Uuid.ONE_UUID,
                1,
                Map.of("segment.ms", "5", "confluent.tier.enable", "true"),
                Map.of("retention.ms", "-1", "cleanup.policy", "delete", "flush.ms", "1"));
        Findings findings = new Findings();
        assertThat(settings(Map.of("topic.segment.ms", "9", "exclude.settings", "confluent.*"))
                        .derive(topic, Map.of("local.retention.ms", "1", "max.message.bytes", "7"), findings))
                .isEqualTo(Map.of("retention.ms", "-1", "segment.ms", "9", "local.retention.ms", "1"));
        assertThat(findings.unhealthy()).isEmpty();
    }

    @Test
    void everySourceTopicIsFollowedOrReportedAndNoOtherTopicChanges() {
        Random random = new Random(Seed.get());
        TopicPlanner planner = new TopicPlanner("prod", settings(Map.of("topics", "orders.*,payments")));
        for (int run = 0; run < Seed.count(100); run++) {
            source.clear();
            local.clear();
            for (int step = 0; step < 40; step++) {
                change(random, NAMES.get(random.nextInt(NAMES.size())));
                Map<String, LocalTopic> before = Map.copyOf(local);
                planner.plan(source.values(), this::local, new Findings()).forEach(this::apply);

                Findings findings = new Findings();
                List<Step> remaining = planner.plan(source.values(), this::local, findings);
                assertThat(remaining).allMatch(TopicPlanner.Clash.class::isInstance);
                before.forEach((name, topic) -> assertThat(isFollowing(topic) || topic.equals(local.get(name)))
                        .isTrue());
                assertThat(local("other").flatMap(LocalTopic::mark)).isEmpty();
                source.values().stream()
                        .filter(topic -> !topic.name().equals("other"))
                        .forEach(topic -> check(topic, remaining, findings));
            }
        }
    }

    private void check(SourceTopic topic, List<Step> remaining, Findings findings) {
        LocalTopic here = local.get(topic.name());
        if (here.mark().isEmpty()) {
            assertThat(remaining).contains(new TopicPlanner.Clash(topic));
        } else if (isFollowing(here) && !here.mark().get().sourceTopicId().equals(topic.id())) {
            assertThat(findings.problems())
                    .anyMatch(it -> it.startsWith("topic " + topic.name() + " was created again"));
        } else if (isFollowing(here)) {
            assertThat(here.partitions()).isEqualTo(topic.partitions());
            assertThat(topic.own()).containsAllEntriesOf(here.config());
            topic.own().keySet().stream()
                    .filter(name -> !here.config().containsKey(name))
                    .forEach(name -> assertThat(findings.toString()).contains("setting " + name));
        }
    }

    private static boolean isFollowing(LocalTopic topic) {
        return topic.mark().filter(mark -> mark.phase() == Phase.MIRRORING).isPresent();
    }

    private Optional<LocalTopic> local(String name) {
        return Optional.ofNullable(local.get(name));
    }

    private void change(Random random, String name) {
        SourceTopic topic =
                source.getOrDefault(name, new SourceTopic(name, new Uuid(1, random.nextLong()), 1, Map.of(), Map.of()));
        Map<String, String> own = new HashMap<>(topic.own());
        Map.Entry<String, String> setting = SETTINGS.get(random.nextInt(SETTINGS.size()));
        switch (random.nextInt(12)) {
            case 0 -> source.remove(name);
            case 1 -> local.remove(name);
            case 2 -> local.putIfAbsent(name, new LocalTopic(1, Map.of("segment.ms", "1"), Optional.empty()));
            case 3 ->
                local.computeIfPresent(
                        name,
                        (_, it) -> new LocalTopic(
                                it.partitions(),
                                it.config(),
                                it.mark().flatMap(mark -> mark(name, mark.sourceTopicId(), Phase.PROMOTED))));
            default -> {
                own.compute(setting.getKey(), (_, _) -> random.nextInt(3) == 0 ? null : setting.getValue());
                source.put(
                        name, new SourceTopic(name, topic.id(), topic.partitions() + random.nextInt(2), own, Map.of()));
            }
        }
    }

    private static Optional<MirrorTopic> mark(String name, Uuid id, Phase phase) {
        return Optional.of(new MirrorTopic(name, "prod", id, 0, phase));
    }

    private void apply(Step step) {
        SourceTopic topic = step.topic();
        LocalTopic here = local.get(topic.name());
        local.put(
                topic.name(),
                switch (step) {
                    case TopicPlanner.Create create ->
                        new LocalTopic(
                                topic.partitions(), create.config(), mark(topic.name(), topic.id(), Phase.MIRRORING));
                    case TopicPlanner.AddPartitions _ -> new LocalTopic(topic.partitions(), here.config(), here.mark());
                    case TopicPlanner.Configure configure ->
                        new LocalTopic(here.partitions(), configure.config(), here.mark());
                    case TopicPlanner.Clash _ -> here;
                });
    }
}
