package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.compare.Omission;
import io.millrace.cdc.copy.compare.SchemaComparison;
import io.millrace.cdc.copy.compare.Visibility;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.MysqlDialects;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.database.sql.Engine;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies a schema into MariaDB or MySQL. Foreign keys and counters come from any source, stored objects only from
 * MariaDB and MySQL. Triggers, events and foreign keys wait for the cutover.
 */
public final class MysqlSchema implements SchemaCopy {
    /** The applier waits behind a statement that waits for a table, and gives up after 10 seconds. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(8);

    private static final String OMISSIONS = "omissions";
    private static final String DATABASE = "database";
    private static final String PREEXISTING = "preexisting objects";
    private static final String COLLATION = "collation of the database";

    private final String copyId;
    private final Source source;
    private final Target target;
    private final Planner planner;
    private final SchemaComparison comparison;
    private final boolean fromMysql;
    private final boolean sameKind;
    private final Map<String, Omission> omissions = new TreeMap<>();

    public MysqlSchema(String copyId, SchemaComparison comparison) {
        this.copyId = copyId;
        this.source = comparison.source();
        this.target = comparison.target();
        this.planner = new Planner(source.engine(), target.engine(), comparison.rules());
        this.comparison = comparison;
        this.fromMysql = source.engine() != Engine.POSTGRESQL;
        this.sameKind = source.engine() == target.engine();
    }

    @Override
    public Findings check(List<TablePlan> plans) throws SQLException {
        compareServers(plans, design(plans, false));
        return new Findings(List.of(), warnings());
    }

    @Override
    public void prepare(List<TablePlan> plans) throws SQLException {
        if (fromMysql && new SchemaState(target, copyId, DATABASE).get(PREEXISTING) == null) {
            // The jobs of several tables start at once.
            target.sql().text("SELECT GET_LOCK(?, 60)", copyId);
            try {
                start(plans);
            } finally {
                target.sql().text("SELECT RELEASE_LOCK(?)", copyId);
            }
        }
        target.commit();
    }

    private void start(List<TablePlan> plans) throws SQLException {
        target.limitLockWaits(LOCK_TIMEOUT);
        SchemaState state = new SchemaState(target, copyId, DATABASE);
        if (state.get(PREEXISTING) == null) {
            Set<String> preexisting = comparison.objectsInTarget();
            suspend(new StoredObjects(target.sql()).read().values(), List.of(), design(plans));
            followCollation(false);
            state.put(PREEXISTING, State.FOREIGN, String.join("\0", preexisting));
        }
    }

    @Override
    public List<String> follow(List<TablePlan> plans, boolean repair) throws SQLException {
        target.limitLockWaits(LOCK_TIMEOUT);
        prepare(plans);
        DryRun dryRun = new DryRun(target, copyId);
        List<StoredObject> wanted = withAllowedDefiners(design(plans), dryRun);
        ObjectSync sync = new ObjectSync(target, copyId);
        suspend(sync.present(), plans, wanted);
        if (fromMysql) {
            followCollation(repair);
            sync.retain(labels(wanted), new Visibility(source.sql()).hiddenKinds());
            sync.apply(
                    wanted.stream().filter(object -> !object.acts()).toList(), repair, sameKind && repair, omissions);
        }
        List<StoredObject> acting = dryRunCutover(plans, wanted, dryRun);
        compareServers(plans, acting);
        SchemaState saved = saveOmissions();
        for (Entry entry : saved.entries()) {
            if (!omissions.containsKey(entry.object())) {
                saved.remove(entry.object());
            }
        }
        target.commit();
        return warnings();
    }

    private void compareServers(List<TablePlan> plans, List<StoredObject> objects) throws SQLException {
        if (fromMysql) {
            ServerDifferences differences = new ServerDifferences(source, target);
            omissions.putAll(differences.ofSettings(plans));
            omissions.putAll(differences.ofFunctions(objects));
        }
    }

    private SchemaState saveOmissions() throws SQLException {
        SchemaState state = new SchemaState(target, copyId, OMISSIONS);
        for (String label : omissions.keySet()) {
            Omission omission = omissions.get(label);
            state.put(new Entry(
                    label,
                    null,
                    omission.chosen() ? State.LEFT_OUT : State.REFUSED,
                    null,
                    null,
                    null,
                    omission.reason()));
        }
        return state;
    }

    /** Returns the stored objects that the target should have, and starts a new list of omissions. */
    private List<StoredObject> design(List<TablePlan> plans) throws SQLException {
        return design(plans, true);
    }

    /** @param created whether the copy exists, and so may keep state in the target */
    private List<StoredObject> design(List<TablePlan> plans, boolean created) throws SQLException {
        omissions.clear();
        if (!fromMysql) {
            return List.of();
        }
        ObjectDesign design = new ObjectDesign(
                planner,
                source.sql().text("SELECT database()"),
                target.sql().text("SELECT database()"),
                source.tableNames(),
                plans);
        List<StoredObject> all =
                new ArrayList<>(new StoredObjects(source.sql()).read().values());
        Set<String> hidden = new Visibility(source.sql()).hiddenKinds();
        if (created) {
            new DroppedObjects(target, copyId).update(all, hidden);
        }
        if (!hidden.contains(StoredObject.GRANT)) {
            all.addAll(Grants.read(source.sql(), target, design.targetNames()));
        }
        return design.design(all, omissions);
    }

    private List<StoredObject> withAllowedDefiners(List<StoredObject> objects, DryRun dryRun) throws SQLException {
        List<StoredObject> allowed = new ArrayList<>();
        for (StoredObject object : objects) {
            allowed.add(dryRun.withAllowedDefiner(object, omissions));
        }
        return allowed;
    }

    /** Suspends what the user created in place of the source's triggers and events. Any other is a difference. */
    private void suspend(Collection<StoredObject> present, List<TablePlan> plans, List<StoredObject> wanted)
            throws SQLException {
        Set<String> expected = labels(wanted);
        Set<String> owners = owners(plans);
        boolean unknown =
                !fromMysql || new Visibility(source.sql()).hiddenKinds().contains("TRIGGER");
        SuspendedObjects suspended = new SuspendedObjects(target);
        for (StoredObject object : present) {
            boolean inSource = expected.contains(object.label())
                    || (omissions.containsKey(object.label())
                            && !omissions.get(object.label()).chosen());
            if (object.kind().equals("TRIGGER") && owners.contains(object.subject()) && (inSource || unknown)) {
                suspended.suspend(object, object.subject());
            } else if (object.kind().equals("EVENT") && inSource) {
                suspended.suspend(object, copyId);
            }
        }
    }

    /** New tables and the parameters of routines get the database's collation. */
    private void followCollation(boolean repair) throws SQLException {
        String query = "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = database()";
        String wanted = MysqlDialects.collation(source.sql().text(query), source.engine(), target.engine());
        SchemaState state = new SchemaState(target, copyId, DATABASE);
        if (planner.rules().tables().isEmpty() && (repair || !state.has(COLLATION, wanted))) {
            omit(COLLATION, StoredObjects.refusal(() -> {
                if (!wanted.equals(target.sql().text(query))) {
                    target.run("ALTER DATABASE COLLATE " + target.engine().quote(wanted));
                }
                state.put(COLLATION, State.COPIED, wanted);
            }));
        }
    }

    /** Returns the triggers and events that the cutover would create. */
    private List<StoredObject> dryRunCutover(List<TablePlan> plans, List<StoredObject> wanted, DryRun dryRun)
            throws SQLException {
        List<StoredObject> acting = acting(plans, wanted, dryRun);
        for (StoredObject object : acting) {
            omit(object.label(), dryRun.refusal(object));
        }
        for (TablePlan plan : plans) {
            acceptedForeignKeys(plan, dryRun);
        }
        String scheduler = "SELECT @@event_scheduler";
        if (wanted.stream().anyMatch(object -> object.kind().equals("EVENT"))
                && source.sql().text(scheduler).equals("ON")
                && !target.sql().text(scheduler).equals("ON")) {
            omit("setting event_scheduler", Optional.of("no event runs until you turn it on in the target"));
        }
        return acting;
    }

    /** Returns the triggers and events to create at the cutover. The user's version may be a port to this server. */
    private List<StoredObject> acting(List<TablePlan> plans, List<StoredObject> wanted, DryRun dryRun)
            throws SQLException {
        Map<String, StoredObject> acting = new LinkedHashMap<>();
        wanted.stream().filter(StoredObject::acts).forEach(object -> acting.put(object.label(), object));
        for (StoredObject own : suspended(plans)) {
            if (!sameKind
                    || !acting.containsKey(own.label())
                    || dryRun.refusal(acting.get(own.label())).isPresent()) {
                omissions.remove(own.label());
                acting.put(own.label(), dryRun.withAllowedDefiner(own, omissions));
            }
        }
        return List.copyOf(acting.values());
    }

    private Set<String> owners(List<TablePlan> plans) {
        return SuspendedObjects.owners(
                target, copyId, plans.stream().map(plan -> plan.target().name()).toList());
    }

    private List<StoredObject> suspended(List<TablePlan> plans) throws SQLException {
        Set<String> dropped = new DroppedObjects(target, copyId).labels();
        return new SuspendedObjects(target)
                .list(owners(plans)).stream()
                        .filter(object -> !dropped.contains(object.label()))
                        .toList();
    }

    /** Returns the keys that the table lacks and can get. A prepared table may have one under another name. */
    private List<TargetTable.Step> acceptedForeignKeys(TablePlan plan, DryRun dryRun) throws SQLException {
        TargetTable table = plan.target();
        if (table.foreignKeys().isEmpty()) {
            return List.of();
        }
        Engine engine = target.engine();
        List<String> present = new MysqlCatalog(target.sql(), engine)
                .definition(table.name().name()).stream()
                        .flatMap(definition -> definition.foreignKeys().stream())
                        .map(key -> " FOREIGN KEY (" + engine.quote(key.columns()) + ") REFERENCES "
                                + engine.quote(key.referenced()))
                        .toList();
        List<TargetTable.Step> missing = table.foreignKeys().stream()
                .filter(key -> present.stream().noneMatch(key.sql()::contains))
                .toList();
        for (TargetTable.Step key : missing) {
            omit(label(key, plan), dryRun.refusal(label(key, plan), table.name(), key));
        }
        return missing.stream()
                .filter(key -> !omissions.containsKey(label(key, plan)))
                .toList();
    }

    @Override
    public Comparison compare(List<TablePlan> plans) throws SQLException {
        PreparedTables prepared = new PreparedTables(target);
        Map<String, Omission> known = new TreeMap<>();
        for (Entry entry : new SchemaState(target, copyId, OMISSIONS).entries()) {
            known.put(entry.object(), new Omission(entry.reason(), entry.state() == State.LEFT_OUT));
        }
        Entry preexisting = new SchemaState(target, copyId, DATABASE).get(PREEXISTING);
        return comparison.run(
                plans,
                new SchemaComparison.History(
                        known,
                        new ObjectSync(target, copyId).created(),
                        preexisting == null
                                ? Set.of()
                                : Set.of(preexisting.stamp().split("\0")),
                        labels(suspended(plans)),
                        prepared::contains));
    }

    @Override
    public Findings checkCutover(List<TablePlan> plans) throws SQLException {
        target.limitLockWaits(LOCK_TIMEOUT);
        new MysqlCounters(source, target).read(plans);
        DryRun dryRun = new DryRun(target, copyId);
        dryRunCutover(
                plans,
                withAllowedDefiners(
                        design(plans).stream().filter(StoredObject::acts).toList(), dryRun),
                dryRun);
        // The comparison judges the objects that do not wait for the cutover.
        omissions
                .entrySet()
                .removeIf(omission -> omission.getValue().chosen()
                        || !omission.getKey().matches("(?s)(definer of )?(trigger|event|foreign key) .*"));
        target.commit();
        return new Findings(List.of(), describeOmissions());
    }

    @Override
    public List<String> complete(List<TablePlan> plans) throws SQLException {
        target.limitLockWaits(LOCK_TIMEOUT);
        DryRun dryRun = new DryRun(target, copyId);
        List<StoredObject> acting = acting(plans, withAllowedDefiners(design(plans), dryRun), dryRun);
        omissions.clear();
        for (TablePlan plan : plans) {
            for (TargetTable.Step key : acceptedForeignKeys(plan, dryRun)) {
                // The session does not check foreign keys, so this reads no rows.
                omit(label(key, plan), StoredObjects.refusal(() -> target.run(key.sql())));
            }
        }
        for (Map.Entry<String, String> counter :
                new MysqlCounters(source, target).read(plans).entrySet()) {
            omit(counter.getKey(), StoredObjects.refusal(() -> target.run(counter.getValue())));
        }
        new ObjectSync(target, copyId).apply(acting, true, false, omissions);
        SuspendedObjects suspended = new SuspendedObjects(target);
        for (String label : labels(acting)) {
            if (!omissions.containsKey(label)) {
                suspended.restored(label);
            }
        }
        saveOmissions();
        target.commit();
        return describeOmissions();
    }

    private void omit(String label, Optional<String> reason) {
        reason.ifPresent(text -> omissions.put(label, new Omission(text, false)));
    }

    private List<String> warnings() throws SQLException {
        List<String> skipped = fromMysql ? new Visibility(source.sql()).describe("source") : source.omissions();
        return Stream.concat(describeOmissions().stream(), skipped.stream().map(text -> "not copied: " + text))
                .toList();
    }

    private List<String> describeOmissions() {
        return omissions.entrySet().stream()
                .map(each ->
                        each.getKey() + " is not copied: " + each.getValue().reason())
                .toList();
    }

    private static String label(TargetTable.Step step, TablePlan plan) {
        return step.description() + " of table " + plan.source().name();
    }

    private static Set<String> labels(List<StoredObject> objects) {
        return objects.stream().map(StoredObject::label).collect(Collectors.toSet());
    }
}
