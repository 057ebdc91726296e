package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.MirrorTopic;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Decides how this cluster's topics follow the source's. It deletes nothing, and changes only mirror topics. Pure. */
record TopicPlanner(String mirror, TopicSettings settings) {

    /** @param mark empty for a topic that was never mirrored */
    record LocalTopic(int partitions, Map<String, String> config, Optional<MirrorTopic> mark) {}

    sealed interface Step {
        SourceTopic topic();
    }

    record Create(SourceTopic topic, Map<String, String> config) implements Step {}

    record AddPartitions(SourceTopic topic) implements Step {}

    record Configure(SourceTopic topic, Map<String, String> config) implements Step {}

    /** This cluster has a topic of that name, which is not the mirror's. */
    record Clash(SourceTopic topic) implements Step {

        String describe() {
            return "topic " + topic.name() + " already exists here and is not mirrored; exclude it, delete it here, or"
                    + " use failback if the source's topic is its continuation";
        }
    }

    List<Step> plan(Iterable<SourceTopic> source, Function<String, Optional<LocalTopic>> local, Findings findings) {
        List<Step> steps = new ArrayList<>();
        for (SourceTopic topic : source) {
            LocalTopic here = local.apply(topic.name()).orElse(null);
            Optional<MirrorTopic> own = Optional.ofNullable(here)
                    .flatMap(LocalTopic::mark)
                    .filter(mark -> mark.mirror().equals(mirror));
            if (own.isPresent()) {
                follow(topic, here, own.get(), steps, findings);
            } else if (settings.config().selectsTopic(topic.name())
                    && !settings.config().hasEnded()) {
                steps.add(
                        here == null
                                ? new Create(topic, settings.derive(topic, Map.of(), findings))
                                : new Clash(topic));
            }
        }
        return steps;
    }

    private void follow(SourceTopic topic, LocalTopic here, MirrorTopic mark, List<Step> steps, Findings findings) {
        if (mark.phase() != Phase.MIRRORING && mark.phase() != Phase.CUTTING_OVER) {
            return;
        }
        if (!mark.sourceTopicId().equals(topic.id()) || topic.partitions() < here.partitions()) {
            findings.problems()
                    .add("topic " + topic.name() + " was created again at the source; keep the old records with"
                            + (topic.partitions() < here.partitions()
                                    ? " failover, or delete the topic here; it has fewer partitions there, so resync cannot follow it"
                                    : " failover, follow the new topic with resync, or delete the topic here"));
            return;
        }
        if (topic.partitions() > here.partitions()) {
            steps.add(new AddPartitions(topic));
        }
        Map<String, String> config = settings.derive(topic, here.config(), findings);
        if (!config.equals(here.config())) {
            steps.add(new Configure(topic, config));
        }
        if (!settings.config().selectsTopic(topic.name())) {
            findings.notes()
                    .add("topic " + topic.name()
                            + " is no longer selected, but follows until it is promoted or deleted");
        }
    }
}
