package io.millrace.broker.tier;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.broker.config.TierKeys;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Says what is wrong with a node's tiered storage. Each kind of problem is one finding, however many have it. */
final class TierFindings {

    private final List<Finding> findings = new ArrayList<>();

    private TierFindings() {}

    static List<Finding> of(
            ClusterMetadata metadata,
            StoreAccess access,
            Optional<String> deletionProblem,
            Collection<Uploader> uploaders,
            long now) {
        TierFindings all = new TierFindings();
        access.problem().ifPresent(problem -> all.add("store", State.DEGRADED, "cannot be used: " + problem));
        deletionProblem.ifPresent(
                problem -> all.add("deleted topics", State.DEGRADED, "their objects cannot be deleted: " + problem));
        all.addTopics(metadata, access.isConfigured());
        all.addPartitions(uploaders, now);
        return all.findings;
    }

    private void addTopics(ClusterMetadata metadata, boolean hasStore) {
        boolean compactsByDefault =
                metadata.settings().topicDefaults().get("cleanup.policy").contains("compact");
        SortedMap<String, String> unusable = new TreeMap<>();
        for (TopicImage topic : metadata.image().topics()) {
            if (TierKeys.isEnabled(topic.config()) && !hasStore) {
                unusable.put(
                        topic.name(),
                        "is tiered, but this node has no remote.storage.url; set it as on the other nodes, and restart");
            } else if (TierKeys.isEnabled(topic.config())
                    && compactsByDefault
                    && !topic.config().containsKey("cleanup.policy")) {
                unusable.put(
                        topic.name(),
                        "is tiered, so this node's log.cleanup.policy cannot compact it; set cleanup.policy=delete on"
                                + " the topic");
            }
        }
        addFirst("settings", State.DEGRADED, unusable);
    }

    private void addPartitions(Collection<Uploader> uploaders, long now) {
        SortedMap<String, String> unloaded = new TreeMap<>();
        SortedMap<String, String> failing = new TreeMap<>();
        SortedMap<String, String> behind = new TreeMap<>();
        SortedMap<String, String> gaps = new TreeMap<>();
        SortedMap<String, String> truncated = new TreeMap<>();
        for (Uploader uploader : uploaders) {
            String name = uploader.log().topicPartition().toString();
            Optional<String> problem = uploader.problem();
            if (problem.isPresent() && uploader.manifest().isEmpty()) {
                unloaded.put(name, "cannot serve its remote records: " + problem.get());
            } else if (problem.isPresent()) {
                failing.put(name, "cannot update the store, so its local log may keep growing: " + problem.get());
            } else if (uploader.isBehind(now)) {
                behind.put(
                        name,
                        "has closed segments that have waited for their upload for over 10 minutes; check the"
                                + " bandwidth to the store, and for an open transaction");
            }
            uploader.truncated().ifPresent(cut -> truncated.put(name, cut.describe()));
            uploader.missingObject()
                    .ifPresent(
                            key -> gaps.put(name, "lacks the object " + key + "; restore it, or delete its records"));
            uploader.gap()
                    .ifPresent(gap -> gaps.put(
                            name,
                            "lacks the offsets " + gap.startOffset() + " to " + (gap.endOffset() - 1)
                                    + " in both tiers; restore the objects, or delete the records before offset "
                                    + gap.endOffset()));
        }
        addFirst("manifests", State.FAILED, unloaded);
        addFirst("uploads", State.DEGRADED, failing);
        addFirst("backlog", State.DEGRADED, behind);
        addFirst("truncations", State.DEGRADED, truncated);
        addFirst("gaps", State.FAILED, gaps);
    }

    private void addFirst(String name, State state, SortedMap<String, String> details) {
        if (!details.isEmpty()) {
            String others = details.size() == 1 ? "" : " (and " + (details.size() - 1) + " more)";
            add(
                    name,
                    state,
                    details.firstKey() + others + " " + details.firstEntry().getValue());
        }
    }

    private void add(String name, State state, String detail) {
        findings.add(new Finding("tiered storage", name, state, detail));
    }
}
