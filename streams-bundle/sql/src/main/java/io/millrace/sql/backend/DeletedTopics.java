package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the objects whose own topics were deleted without SQL. A client or connector may have created such a topic
 * again, so its id is compared with the one in the catalog. Thread-safe.
 */
record DeletedTopics(Resources resources) {

    Optional<Problem> problem(CatalogEntry entry) {
        // The entry may be older than a DROP, which changes the catalog before it deletes a topic.
        if (deleted(entry).isEmpty()) {
            return Optional.empty();
        }
        return resources
                .catalog
                .read()
                .current(entry)
                .flatMap(current -> Optional.of(deleted(current))
                        .filter(topics -> !topics.isEmpty())
                        .map(new Diagnosis(current, "")::deletedTopics));
    }

    /** Whether the relation's own topic was deleted. */
    boolean affects(Catalog catalog, RelationName relation) {
        String topic = catalog.member(relation).map(Relations::resource).orElse("");
        return catalog.owner(relation)
                .filter(owner -> owner.status() == CatalogEntry.Status.READY)
                .map(owner -> owner.topics().get(topic))
                .filter(id -> isDeleted(topic, id))
                .isPresent();
    }

    private List<String> deleted(CatalogEntry entry) {
        if (entry.status() != CatalogEntry.Status.READY) {
            return List.of();
        }
        // The other topics of a source hold no rows, or belong to a table that is being added or dropped.
        Set<String> topics = entry.isDatabaseSource()
                ? SourceTables.members(entry).keySet()
                : entry.topics().keySet();
        return entry.topics().entrySet().stream()
                .filter(topic -> topics.contains(topic.getKey()) && isDeleted(topic.getKey(), topic.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Bypasses the metadata cache of an external cluster only to confirm a difference. */
    private boolean isDeleted(String topic, String id) {
        Optional<String> expected = Optional.of(id);
        return !resources.topics.id(topic).equals(expected)
                && !resources.topics.latestId(topic).equals(expected);
    }
}
