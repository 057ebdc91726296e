package io.millrace.sql.backend;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.log.LogReader;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.metastore.Alterations;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.RelationName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of this node. That of a primary key is built by its first reader and freed when it is idle; a declared one
 * is always kept. A thread, which the first index starts, keeps them close to their topics. Thread-safe.
 */
final class Indexes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Indexes.class);
    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** One index gets this many steps before the next one's turn. */
    private static final int STEPS_PER_TURN = 200;

    private record Name(RelationName relation, String index) {}

    private final Resources resources;
    private final StateSpace space;
    private final Map<Name, TopicIndex> built = new ConcurrentHashMap<>();
    private final Cancellation closing = new Cancellation();
    private final AtomicBoolean started = new AtomicBoolean();

    Indexes(Resources resources, StateSpace space) {
        this.resources = resources;
        this.space = space;
    }

    /** Other topics may lose records unseen, and their records may need the reader's rights in the registry. */
    static boolean supports(CatalogEntry owner, CatalogEntry.Member member) {
        return member.format() != null && (member.format().own() || owner.isDatabaseSource());
    }

    /** Returns the indexes of a relation, that of its primary key first. */
    List<Index> of(Catalog catalog, RelationName name) {
        CatalogEntry owner = catalog.owner(name).orElse(null);
        CatalogEntry.Member member = catalog.member(name).orElse(null);
        if (member == null || !supports(owner, member)) {
            return List.of();
        }
        List<Index> indexes = new ArrayList<>();
        if (!member.relation().primaryKey().isEmpty()) {
            indexes.add(Index.primary(member.relation()));
        }
        String topic = member.format().topic();
        for (Alterations.DeclaredIndex declared : owner.alterations().indexes()) {
            if (declared.topicId().equals(owner.topics().get(topic))) {
                indexes.add(owner.isDatabaseSource() ? withPresentNames(declared.index(), topic) : declared.index());
            }
        }
        indexes.removeIf(index -> !fits(index, member.relation()));
        return indexes;
    }

    private Index withPresentNames(Index index, String topic) {
        Optional<SourceTable> table = resources.tables.find(topic);
        return new Index(
                index.name(),
                Exprs.map(
                        index.keys(),
                        key -> new Index.Key(
                                table.flatMap(known -> known.field(key.column()))
                                        .map(TableLayout.Field::name)
                                        .orElse(key.column()),
                                key.descending(),
                                key.nullsFirst())));
    }

    static boolean fits(Index index, Relation relation) {
        return index.keys().stream()
                .allMatch(key -> relation.columns().stream()
                        .anyMatch(column -> column.name().equals(key.column()) && SortBytes.supports(column.type())));
    }

    /** Returns the index for the relation's present schema, perhaps not loaded yet; empty while there is no such schema. */
    Optional<TopicIndex> find(Catalog catalog, RelationName name, Index index) {
        CatalogEntry.Member member = catalog.member(name).orElse(null);
        if (member == null) {
            return Optional.empty();
        }
        String topic = member.format().topic();
        SourceTable table =
                member.format().own() ? null : resources.tables.find(topic).orElse(null);
        if (!member.format().own() && (table == null || table.isChanging())) {
            return Optional.empty();
        }
        TopicIndex.Definition wanted = new TopicIndex.Definition(
                name,
                resources.epochs().id(topic),
                resources.topics.partitions(topic),
                member.format(),
                member.relation().visibleColumns(),
                member.relation().primaryKey(),
                table == null ? null : table.guard(name, false),
                index);
        Name key = new Name(name, index.name());
        TopicIndex known = built.get(key);
        if (known != null && known.definition.equals(wanted) && known.isCurrent()) {
            return Optional.of(known);
        }
        closing.check();
        discard(key, known);
        TopicIndex created = new TopicIndex(
                wanted,
                resources.topics,
                space,
                table == null ? 0 : table.offsets().start());
        TopicIndex first = Objects.requireNonNullElse(built.putIfAbsent(key, created), created);
        start();
        return Optional.of(first).filter(found -> found.definition.equals(wanted));
    }

    private void discard(Name name, TopicIndex index) {
        if (index != null && built.remove(name, index)) {
            index.retire();
        }
    }

    /** Reads the topic into a new index, and then once more what has arrived meanwhile. */
    void load(TopicIndex index, Cancellation cancellation) {
        for (int round = index.isLoaded() ? 2 : 0; round < 2; round++) {
            latestEnds(index.definition).ifPresent(ends -> {
                while (!index.step(ends, cancellation)) {
                    cancellation.check();
                }
            });
        }
    }

    /** An index that is ahead of the last epoch could not serve it for long. */
    private Optional<List<Long>> latestEnds(TopicIndex.Definition definition) {
        Catalog catalog = resources.catalog.read();
        boolean isTable = catalog.owner(definition.relation())
                .filter(owner -> owner.kind() == ObjectKind.TABLE)
                .isPresent();
        if (!isTable && resources.epochs().covers(catalog, definition.relation())) {
            return resources
                    .log
                    .timeline()
                    .latest(List.of(definition.topicId()))
                    .map(snapshot -> snapshot.ends().get(definition.topicId()))
                    .filter(ends -> ends.size() == definition.partitions());
        }
        return Optional.of(ends(definition, LogReader.Isolation.READ_COMMITTED));
    }

    List<Long> ends(TopicIndex.Definition definition, LogReader.Isolation isolation) {
        return IntStream.range(0, definition.partitions())
                .mapToObj(partition -> resources
                        .topics
                        .reader(definition.format().topic(), partition)
                        .endOffset(isolation))
                .toList();
    }

    void startIfDeclared(Catalog catalog) {
        if (catalog.entries().values().stream()
                .anyMatch(entry -> !entry.alterations().indexes().isEmpty())) {
            start();
        }
    }

    private void start() {
        if (started.compareAndSet(false, true)) {
            Thread thread = Thread.ofPlatform().daemon().name("sql-indexes").start(this::follow);
            closing.onCancel(() -> LockSupport.unpark(thread));
        }
    }

    private void follow() {
        while (!closing.isCancelled()) {
            boolean idle = true;
            try {
                idle = maintainAll(resources.catalog.read());
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.debug("cannot read the indexes from the catalog", e);
            }
            LockSupport.parkNanos(idle ? PAUSE_NANOS : 0);
        }
        built.forEach(this::discard);
    }

    /** Returns whether all indexes have caught up. */
    private boolean maintainAll(Catalog catalog) {
        Map<Name, Index> wanted = new HashMap<>();
        for (CatalogEntry entry : catalog.entries().values()) {
            Set<String> topics = new HashSet<>();
            for (CatalogEntry.Member member :
                    entry.status() == CatalogEntry.Status.READY ? entry.members() : List.<CatalogEntry.Member>of()) {
                RelationName relation = member.relation().name();
                // The earlier names of a renamed table come after its present one.
                boolean isPresentName = topics.add(Relations.resource(member));
                for (Index index : of(catalog, relation)) {
                    Name name = new Name(relation, index.name());
                    TopicIndex known = built.get(name);
                    if ((known != null && known.idleNanos() < IDLE_NANOS)
                            || (isPresentName && isDeclared(entry, index))) {
                        wanted.put(name, index);
                    }
                }
            }
        }
        // The catalog may be older than an index that a statement has just built.
        built.forEach((name, index) ->
                discard(name, wanted.containsKey(name) || index.idleNanos() < 2 * PAUSE_NANOS ? null : index));
        boolean idle = true;
        for (Map.Entry<Name, Index> index : wanted.entrySet()) {
            try {
                idle &= maintain(resources.catalog.read(), index.getKey(), index.getValue());
            } catch (RuntimeException e) {
                LOG.debug(
                        "cannot advance index {}; its next reader reports the cause",
                        index.getValue().name(),
                        e);
            }
        }
        return idle;
    }

    private static boolean isDeclared(CatalogEntry owner, Index index) {
        return owner.alterations().indexes().stream()
                .anyMatch(declared -> declared.index().name().equals(index.name()));
    }

    private boolean maintain(Catalog catalog, Name name, Index declaration) {
        TopicIndex index = find(catalog, name.relation, declaration).orElse(null);
        List<Long> ends = index == null ? null : latestEnds(index.definition).orElse(null);
        if (ends != null && index.hasDeletedRows()) {
            discard(name, index);
            return true;
        }
        for (int i = 0; i < STEPS_PER_TURN; i++) {
            if (ends == null || (index.step(ends, closing) && index.forgetHistory())) {
                return true;
            }
        }
        return false;
    }

    List<HealthCheck.Finding> findings() {
        return built.values().stream()
                .flatMap(index -> index.problem().stream()
                        .map(problem -> new HealthCheck.Finding(
                                "index",
                                index.definition.index().name(),
                                HealthCheck.State.DEGRADED,
                                "queries scan all of " + index.definition.relation() + ", because " + problem)))
                .toList();
    }

    @Override
    public void close() {
        closing.cancel("the SQL service has stopped");
    }
}
