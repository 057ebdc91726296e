package io.millrace.broker.metadata;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** The topics by name and by id. Immutable. */
final class TopicImages {

    static final TopicImages NONE = new TopicImages(new TreeMap<>(), Map.of());

    private final TreeMap<String, TopicImage> byName;
    private final Map<Uuid, TopicImage> byId;

    private TopicImages(TreeMap<String, TopicImage> byName, Map<Uuid, TopicImage> byId) {
        this.byName = byName;
        this.byId = byId;
    }

    /** @return null if there is none */
    TopicImage get(String name) {
        return byName.get(name);
    }

    /** @return null if there is none */
    TopicImage get(Uuid id) {
        return byId.get(id);
    }

    Collection<TopicImage> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** @throws IllegalStateException if the topic does not exist, which an intact journal never causes */
    TopicImage existing(Uuid id) {
        TopicImage topic = byId.get(id);
        if (topic == null) {
            throw new IllegalStateException("metadata journal: topic id " + id + " does not exist");
        }
        return topic;
    }

    TopicImages with(TopicImage topic) {
        TreeMap<String, TopicImage> names = new TreeMap<>(byName);
        Map<Uuid, TopicImage> ids = new HashMap<>(byId);
        names.put(topic.name(), topic);
        ids.put(topic.id(), topic);
        return new TopicImages(names, ids);
    }

    TopicImages without(Uuid id) {
        TreeMap<String, TopicImage> names = new TreeMap<>(byName);
        Map<Uuid, TopicImage> ids = new HashMap<>(byId);
        names.remove(existing(id).name());
        ids.remove(id);
        return new TopicImages(names, ids);
    }
}
