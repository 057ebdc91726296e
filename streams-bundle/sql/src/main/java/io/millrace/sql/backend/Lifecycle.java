package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.streams.flow.BuiltInJobs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes the topics, job and connector of an object, in step with its catalog entry. */
record Lifecycle(Resources resources) {

    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    record Topic(String name, int partitions, Map<String, String> config) {}

    /** What to create, in this order. */
    static final class Parts {
        /** The catalog that the object was planned with. */
        final Catalog bound;

        final List<Topic> topics = new ArrayList<>();
        /** Its topic, or the prefix of its topics; null if they are not named after it. */
        String resource;

        Runnable preparation = () -> {};
        ViewJob job;
        Map<String, String> connector;

        Parts(Catalog bound) {
            this.bound = bound;
        }
    }

    void create(CatalogEntry entry, Parts parts) {
        resources.catalog.update(catalog -> {
            catalog.checkNew(entry, parts.bound);
            entry.topics().keySet().stream()
                    .filter(topic -> resources.topics.latestId(topic).isPresent())
                    .findFirst()
                    .ifPresent(topic -> {
                        throw taken(topic);
                    });
            return List.of(CatalogTopic.Change.put(entry));
        });
        Map<String, String> created = new TreeMap<>();
        try {
            for (Topic topic : parts.topics) {
                created.put(
                        topic.name,
                        resources
                                .topics
                                .create(topic.name, topic.partitions, topic.config)
                                .orElseThrow(() -> taken(topic.name)));
            }
            parts.preparation.run();
            if (parts.job != null) {
                createJob(parts.job);
            }
            if (parts.connector != null) {
                resources.rest.createConnector(entry.workerName(), "the SQL " + entry.describe(), parts.connector);
            }
            resources.catalog.update(catalog -> {
                if (catalog.current(entry)
                        .filter(stored -> stored.status() == CatalogEntry.Status.CREATING)
                        .isEmpty()) {
                    throw SqlState.SERIALIZATION_FAILURE.error(
                            entry.describe() + " was dropped while it was being created");
                }
                return List.of(CatalogTopic.Change.put(entry.with(CatalogEntry.Status.READY, created)));
            });
            LOG.info("created {}", entry.describe());
        } catch (RuntimeException e) {
            try {
                remove(entry.with(CatalogEntry.Status.DROPPING, created));
            } catch (RuntimeException second) {
                LOG.warn(
                        "cannot undo the creation of {}, so it must be dropped: {}",
                        entry.describe(),
                        Secrets.mask(second.toString()));
            }
            throw e;
        }
    }

    private static SqlException taken(String topic) {
        return SqlState.DUPLICATE_TABLE.error(
                "topic \"" + topic + "\" already exists; choose another name, or delete that topic");
    }

    /** Does nothing if the job exists. */
    void createJob(ViewJob job) {
        try {
            resources.node.require(BuiltInJobs.class).create(job.name(), ViewJob.KIND, job.config());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Result drop(Command.Drop drop, Permissions permissions, Execution execution) {
        List<CatalogEntry> doomed = new ArrayList<>();
        // The check comes first, so that a statement with nothing to drop does not create the catalog's topic.
        if (!select(resources.catalog.read(), drop, permissions, execution::notice)
                .isEmpty()) {
            resources.catalog.update(catalog -> {
                doomed.clear();
                doomed.addAll(select(catalog, drop, permissions, _ -> {}));
                return Exprs.map(
                        doomed,
                        entry -> CatalogTopic.Change.put(entry.with(CatalogEntry.Status.DROPPING, entry.topics())));
            });
        }
        for (CatalogEntry entry : doomed) {
            if (!drop.names().contains(entry.name())) {
                execution.notice("drop cascades to " + entry.describe());
            }
            remove(entry);
            LOG.info("dropped {}", entry.describe());
        }
        return Result.done("DROP " + drop.kind().keywords());
    }

    /** Finds an object that the caller may drop or alter. */
    static Optional<CatalogEntry> select(
            Catalog catalog,
            ObjectKind kind,
            RelationName name,
            boolean ifExists,
            Permissions permissions,
            Consumer<String> notices) {
        permissions.require(Permissions.Action.DELETE, catalog.resource(name));
        if (ifExists && catalog.owner(name).isEmpty()) {
            notices.accept(kind.keywords().toLowerCase(Locale.ROOT) + " \"" + name + "\" does not exist, skipping");
            return Optional.empty();
        }
        return Optional.of(Listings.entry(catalog, kind, name, permissions));
    }

    private static List<CatalogEntry> select(
            Catalog catalog, Command.Drop drop, Permissions permissions, Consumer<String> notices) {
        List<CatalogEntry> named = new ArrayList<>();
        for (RelationName name : drop.names()) {
            select(catalog, drop.kind(), name, drop.ifExists(), permissions, notices)
                    .ifPresent(named::add);
        }
        List<CatalogEntry> all = catalog.withDependents(named, drop.cascade());
        all.forEach(entry -> requireOwner(entry, permissions));
        return all;
    }

    /** Requires the rights to drop, rename or pause an object. */
    static void requireOwner(CatalogEntry entry, Permissions permissions) {
        permissions.require(Permissions.Action.DELETE, entry.resource());
        entry.members().stream()
                .map(Relations::resource)
                .filter(entry.topics()::containsKey)
                .forEach(topic -> permissions.require(Permissions.Action.DELETE, topic));
        if (entry.hasConnector()) {
            permissions.requireConnectors();
        }
    }

    /** Can be repeated after any step. */
    private void remove(CatalogEntry entry) {
        String worker = entry.workerName();
        if (entry.hasConnector()) {
            resources.rest.deleteConnector(worker);
            resources.topics.deleteGroup("connect-" + worker);
        }
        Set<String> topics = new TreeSet<>();
        if (entry.dataflow() != null) {
            IntStream.rangeClosed(0, entry.dataflow().revisionNumber())
                    .mapToObj(entry::jobName)
                    .forEach(this::removeJob);
        }
        List<String> keys = new ArrayList<>(List.of(entry.id(), worker));
        entry.replacement(Replacement.Phase.values()).ifPresent(replacement -> {
            removeJob(replacement.oldJob());
            removeJob(replacement.version().jobName());
            keys.add(replacement.version().jobName());
        });
        keys.addAll(entry.topics().values());
        if (entry.kind() == ObjectKind.MATERIALIZED_VIEW && entry.dataflow().revisionNumber() > 0) {
            entry.topics().values().forEach(id -> keys.add(EpochRecord.Swap.key(id)));
        }
        entry.topics()
                .forEach((topic, id) -> resources
                        .topics
                        .latestId(topic)
                        .filter(found -> id.isEmpty() || id.equals(found))
                        .ifPresent(_ -> topics.add(topic)));
        if (!topics.isEmpty()) {
            resources.topics.delete(topics);
        }
        resources.log.remove(keys);
        resources.catalog.update(catalog ->
                catalog.current(entry).isPresent() ? List.of(new CatalogTopic.Change(entry.name(), null)) : List.of());
        Catalog remaining = resources.catalog.read();
        resources.closeWritersExcept(remaining);
        resources.health.forgetAllExcept(remaining);
    }

    void removeJob(String job) {
        deleteJob(job);
        resources.topics.deleteGroup(job);
        resources.topics.delete(resources.topics.list().stream()
                .filter(topic -> topic.matches(Pattern.quote(job) + "-(\\d+|job\\.checkpoint)-(changelog|repartition)"))
                .toList());
    }

    /** The job can no longer commit when this returns. Its topics stay. */
    void stopJob(String job) {
        deleteJob(job);
        resources.topics.fenceJob(job);
    }

    /** A node that still ran the job would create its topics again. */
    private void deleteJob(String job) {
        try {
            resources.node.require(BuiltInJobs.class).delete(job);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!Node.eventually(() -> resources.rest.get("jobs", job).isEmpty())) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    "job " + job + " still runs on another node; repeat the statement");
        }
    }
}
