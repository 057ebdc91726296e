package io.millrace.sql.backend;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpError;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.index.PendingRows;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.system.SystemRelations;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

/** The relations of one session, on the node's logs. */
final class LogBackend implements Backend {

    private final Resources resources;
    private final Permissions permissions;
    private final Relations relations;
    private final ReadWarnings warnings;
    private final TableStatements tables;
    /** Several statements can be open at once, as the portals of a client. */
    private final Map<Execution, Map<RelationName, ReadSnapshot.Pin>> snapshots = new WeakHashMap<>();

    private final RecentAnswers<RelationName, List<Index>> recentIndexes = new RecentAnswers<>();
    private final RecentAnswers<Map.Entry<RelationName, Index>, TopicIndex> recentCopies = new RecentAnswers<>();
    private final RecentAnswers<Set<RelationName>, Map<RelationName, ReadSnapshot.Pin>> recentSnapshots =
            new RecentAnswers<>();

    private LogBackend(Resources resources, Permissions permissions) {
        this.resources = resources;
        this.permissions = permissions;
        this.relations = new Relations(resources, permissions);
        this.warnings = new ReadWarnings(resources, permissions);
        this.tables = new TableStatements(resources, permissions);
    }

    static Backend open(Resources resources, Caller caller) {
        return new LogBackend(
                resources,
                new Permissions(
                        resources.node,
                        caller.principal() == null
                                ? null
                                : new Identity(caller.principal(), Objects.toString(caller.host(), ""))));
    }

    @Override
    public <T> T startQuery(Supplier<T> start) {
        return resources.catalog.sharingReads(start);
    }

    @Override
    public Optional<Relation> find(RelationName name) {
        return reporting(() -> relations.find(name).map(CatalogEntry.Member::relation));
    }

    @Override
    public boolean hasObject(RelationName name) {
        return reporting(() -> relations.hasObject(name));
    }

    @Override
    public boolean hasPrivilege(RelationName relation, String privilege) {
        return reporting(() -> relations.hasPrivilege(relation, privilege));
    }

    @Override
    public String objectId(RelationName name) {
        return reporting(
                () -> resources.catalog.read().owner(name).map(CatalogEntry::id).orElse(null));
    }

    @Override
    public boolean managesSessions() {
        return permissions.managesSessions();
    }

    @Override
    public List<Relation> relations() {
        return reporting(relations::declared);
    }

    @Override
    public Relation asSeenBy(RelationName view, Relation relation) {
        return reporting(() -> resources.tables.asSeenBy(resources.catalog.read(), view, relation));
    }

    @Override
    public boolean hasOtherTypes(Relation relation) {
        List<Column> present = reporting(resources.catalog::read)
                .member(relation.name())
                .map(member -> member.relation().columns())
                .orElse(List.of());
        return !present.equals(relation.columns())
                && present.stream()
                        .anyMatch(now -> relation.columns().stream()
                                .anyMatch(old -> old.name().equals(now.name())
                                        && (!old.type().equals(now.type()) || (now.nullable() && !old.nullable()))));
    }

    @Override
    public void beginScans(Set<RelationName> scanned, Execution execution) {
        if (scanned.isEmpty()) {
            return;
        }
        snapshots.put(execution, reporting(() -> {
            permissions.awaitQuota(Access.Transfer.FETCH, execution.cancellation());
            Catalog catalog = resources.catalog.read();
            Set<RelationName> readable = new HashSet<>(scanned);
            readable.removeIf(name -> catalog.member(name)
                    .filter(member -> permissions.allows(Permissions.Action.READ, Relations.resource(member)))
                    .isEmpty());
            // Their epochs have offsets that a new topic of that name may never reach.
            readable.removeIf(name -> resources.deletedTopics.affects(catalog, name));
            return new ReadSnapshot(resources, execution).choose(readable, recentSnapshots);
        }));
    }

    @Override
    public Cursor scan(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
        return reporting(() -> relation.equals(SystemRelations.BAD_ROWS)
                ? new BadRowListing(resources, permissions).scan(columns, execution)
                : withUncommitted(relation, columns, bounds, execution));
    }

    private Cursor withUncommitted(
            Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
        PendingRows uncommitted = tables.uncommitted(relation.name());
        return uncommitted.isEmpty()
                ? open(relation, columns, bounds, execution)
                : uncommitted
                        .over(open(relation, relation.columns(), bounds, execution))
                        .select(columns.stream()
                                .mapToInt(relation.columns()::indexOf)
                                .toArray());
    }

    @Override
    public List<Index> indexes(Relation relation) {
        return reporting(() -> {
            Catalog catalog = resources.catalog.read();
            return recentIndexes.get(
                    catalog, resources.log.timeline(), relation.name(), name -> resources.indexes.of(catalog, name));
        });
    }

    @Override
    public Optional<IndexReader> index(Relation relation, List<Column> columns, Index index, Execution execution) {
        RelationName name = relation.name();
        return reporting(() -> {
            String topic = relations.readable(relation).topic();
            Catalog catalog = resources.catalog.read();
            TopicIndex known = recentCopies.get(
                    catalog,
                    resources.log.timeline(),
                    Map.entry(name, index),
                    _ -> resources.indexes.find(catalog, name, index).orElse(null));
            return Optional.ofNullable(known)
                    .filter(TopicIndex::isCurrent)
                    .or(() -> resources.indexes.find(catalog, name, index))
                    .map(found -> {
                        resources.indexes.load(found, execution.cancellation());
                        warnings.sendRecent(name, topic, execution);
                        return new IndexScan(
                                resources,
                                permissions,
                                execution,
                                found,
                                columns,
                                () -> pin(name, execution),
                                tables.uncommitted(name));
                    });
        });
    }

    private ReadSnapshot.Pin pin(RelationName name, Execution execution) {
        return snapshots.getOrDefault(execution, Map.of()).get(name);
    }

    private TopicScan open(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
        TopicFormat format = relations.readable(relation);
        warnings.send(relation.name(), format.topic(), execution);
        return new TopicScan(
                resources,
                permissions,
                new TopicScan.Target(relation.name(), format, columns, pin(relation.name(), execution)),
                bounds,
                execution);
    }

    private Cursor subscribe(Command.Subscribe subscribe, Execution execution) {
        Relation relation = subscribe.relation();
        beginScans(Set.of(relation.name()), execution);
        return new Subscription(
                resources, open(relation, relation.visibleColumns(), List.of(), execution), subscribe, execution);
    }

    @Override
    public List<Column> describe(Command command) {
        return switch (command) {
            case Command.Subscribe subscribe -> Subscription.columns(subscribe.relation());
            case Command.ShowObjects show -> Listings.columns(show.kind());
            case Command.Modification change -> change.returning();
            case Command.ShowCreate _ -> Listings.STATEMENT;
            case Command.Explain _, Command.ExplainObject _ -> Listings.PLAN;
            default -> List.of();
        };
    }

    @Override
    public Result execute(Command command, Execution execution) {
        Creation creation = new Creation(resources, permissions, relations, execution);
        Listings listings = new Listings(resources, permissions);
        warnings.forget();
        return reporting(() -> switch (command) {
            case Command.CreateSource create -> creation.source(create);
            case Command.CreateTable create -> creation.table(create);
            case Command.CreateView create -> creation.view(create);

            case Command.CreateMaterializedView create -> creation.materializedView(create);
            case Command.CreateSink create -> creation.sink(create);
            case Command.Rename rename -> new RenameStatement(resources, permissions, creation, execution).run(rename);
            case Command.Pause pause -> new Pausing(resources, permissions, execution).run(pause);
            case Command.Drop drop -> new Lifecycle(resources).drop(drop, permissions, execution);
            case Command.CreateIndex create -> new IndexStatements(resources, permissions, execution).create(create);
            case Command.DropIndex drop -> new IndexStatements(resources, permissions, execution).drop(drop);
            case Command.Modification change -> tables.run(change, execution);
            case Command.Flush _ -> new Flush(resources, permissions, execution).all();
            case Command.Subscribe subscribe -> Result.rows(describe(command), subscribe(subscribe, execution));
            case Command.AlterSource alter ->
                new SourceAlteration(
                                resources,
                                permissions,
                                new SourceCreation(resources, permissions, relations, execution),
                                execution)
                        .run(alter.statement());
            case Command.ShowObjects show -> listings.objects(show.kind());
            case Command.ShowCreate show -> listings.statement(show.kind(), show.name());
            case Command.Explain explain -> Listings.plan(creation.dataflow(explain.command()));
            case Command.ExplainObject explain -> listings.plan(explain.kind(), explain.name());
        });
    }

    @Override
    public void begin() {
        tables.begin();
    }

    @Override
    public int savepoint() {
        return tables.savepoint();
    }

    @Override
    public void rollbackTo(int savepoint) {
        tables.rollbackTo(savepoint);
    }

    @Override
    public void commit(Execution execution) {
        reporting(() -> {
            tables.commit(execution);
            return null;
        });
    }

    @Override
    public void rollback() {
        tables.end();
    }

    /** Turns the failures of other services into SQL errors. */
    static <T> T reporting(Supplier<T> action) {
        try {
            return action.get();
        } catch (AuthorizationException e) {
            throw new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, e.getMessage(), e);
        } catch (SchemaGuard.MismatchException e) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, e.getMessage(), e);
        } catch (HttpError e) {
            throw new SqlException(
                    e.status() == 403 ? SqlState.INSUFFICIENT_PRIVILEGE : SqlState.SYSTEM_ERROR, e.getMessage(), e);
        } catch (KafkaException | UncheckedIOException e) {
            throw new SqlException(SqlState.IO_ERROR, String.valueOf(e.getMessage()), e);
        }
    }
}
