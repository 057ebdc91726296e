package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Copies the whole schema between two PostgreSQL databases. */
public final class PostgresSchema implements SchemaCopy {

    private static final List<String> SECTIONS = List.of(
            ObjectCopy.SECTION,
            ForeignKeys.SECTION,
            PropertyCopy.SECTION,
            SequenceValues.SECTION,
            ExtensionRows.SECTION,
            MaterializedViews.SECTION);
    private static final int MAX_NAMES = 5;
    private static final String FIRING = """
        SELECT nspname, relname, kind || name, state FROM (SELECT tgrelid, 'trigger ', tgname, tgenabled FROM pg_trigger WHERE NOT tgisinternal OR tgconstraint = 0
          UNION ALL SELECT ev_class, 'rule ', rulename, ev_enabled FROM pg_rewrite WHERE ev_type <> '1') t(relation, kind, name, state)
          JOIN pg_class c ON c.oid = relation JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r' ORDER BY 1, 2, 3
        """;

    /** Supplies the warnings of each table's jobs, by table id. */
    public interface TableWarnings {
        Map<String, List<String>> read() throws SQLException;
    }

    private final Sql source;
    private final Target target;
    private final String copyId;
    private final Rules rules;
    private final PgDump program;
    private final TableWarnings tableWarnings;
    private final ForeignKeys foreignKeys;
    /** What {@link #check} has read, which saves the dry run a dump; else null. */
    private SourceSchema checked;

    public PostgresSchema(
            Sql source, Target target, String copyId, Rules rules, PgDump program, TableWarnings tableWarnings) {
        this.source = source;
        this.target = target;
        this.copyId = copyId;
        this.rules = rules;
        this.program = program;
        this.tableWarnings = tableWarnings;
        this.foreignKeys = new ForeignKeys(target, copyId);
    }

    @Override
    public Findings check(List<TablePlan> plans) throws SQLException {
        SourceSchema schema = SourceSchema.read(source, program, rules, plans, true);
        checked = schema;
        List<CatalogObject> wanted = List.copyOf(schema.scope().wanted());
        Inventory present = Inventory.ofTarget(target.sql(), null);
        Set<String> planned = plans.stream()
                .flatMap(plan -> plan.target().dependencies().stream())
                .map(dependency -> TargetNames.object("type", dependency.name()))
                .collect(Collectors.toSet());
        Map<String, String> omitted = new TreeMap<>();
        schema.scope().leftOut().forEach((object, reason) -> omitted.put(object.name(), reason));
        for (CatalogObject object : wanted) {
            if (!object.implicit()
                    && present.named(object.name()) == null
                    && !planned.contains(object.name())
                    && schema.definitions().of(object) == null) {
                omitted.put(object.name(), schema.definitions().failure());
            }
        }
        List<String> warnings = new ArrayList<>(notCopied(omitted, Integer.MAX_VALUE));
        Roles roles = new Roles(target.sql());
        for (Property property : Property.read(source, wanted, wanted, new String[wanted.size()])) {
            if (!"pg_database_owner".equals(property.role())
                    && roles.obstacle(property) != null
                    && !Roles.isStockOwner(source, property)) {
                warnings.add("not copied: owners and privileges: " + roles.obstacle(property));
            }
        }
        UncopiedObjects.find(source, target.sql(), rules).forEach(difference -> warnings.add(difference.describe()));
        warnings.addAll(SequenceValues.obstacles(source, "source", wanted, "SELECT"));
        warnings.addAll(foreignKeys.check(plans));
        if (target.sql().isTrue("SELECT true FROM pg_default_acl WHERE pg_get_userbyid(defaclrole) = current_user")) {
            warnings.add(
                    "the target's default privileges apply to the copied objects; verify reports those that the source lacks, and verify --repair revokes them");
        }
        target.commit();
        return new Findings(List.of(), warnings.stream().distinct().toList());
    }

    @Override
    public List<String> dryRun(List<TablePlan> plans) throws SQLException {
        prepare(DdlSession.Mode.DRY_RUN, plans);
        // The check has reported the objects that have no definition.
        return notCopied(ObjectCopy.SECTION, entry -> entry.definition() != null);
    }

    @Override
    public void prepare(List<TablePlan> plans) throws SQLException {
        prepare(DdlSession.Mode.COPYING, plans);
        foreignKeys.prepare(plans);
    }

    private void prepare(DdlSession.Mode mode, List<TablePlan> plans) throws SQLException {
        DdlSession session = new DdlSession(target, mode);
        session.lock();
        SourceSchema schema = mode == DdlSession.Mode.DRY_RUN && checked != null
                ? checked
                : SourceSchema.read(source, program, rules, plans, false);

        objects(session, schema).prepare();
        new ExtensionRows(session, copyId, source).follow(schema.scope().wanted(), false);
        session.unlock();
    }

    @Override
    public List<String> follow(List<TablePlan> plans, boolean repair) throws SQLException {

        DdlSession session = new DdlSession(target, DdlSession.Mode.COPYING);
        List<String> warnings = follow(session, plans, repair);
        for (String section : SECTIONS) {
            warnings.addAll(section.equals(ForeignKeys.SECTION) ? List.of() : notCopied(section, _ -> true));
        }
        UncopiedObjects.find(source, target.sql(), rules).forEach(difference -> warnings.add(difference.describe()));
        warnings.addAll(firingTriggers(session, plans));
        target.commit();
        return warnings;
    }

    private List<String> follow(DdlSession session, List<TablePlan> plans, boolean repair) throws SQLException {
        // Read under the lock, or an object that a job has just created would look dropped in the source.
        session.lock();
        SourceSchema schema = SourceSchema.read(source, program, rules, plans, true);
        ObjectCopy objects = objects(session, schema);
        objects.follow(repair);
        new ExtensionRows(session, copyId, source).follow(schema.scope().wanted(), repair);
        session.unlock();
        FailedSteps.retry(session, copyId, plans, tableWarnings.read());
        boolean cutover = session.mode == DdlSession.Mode.CUTOVER;
        List<String> warnings =
                new ArrayList<>(cutover ? foreignKeys.complete(plans) : foreignKeys.follow(plans, repair));
        Map<CatalogObject, CatalogObject> counterparts = objects.counterparts();
        if (PropertyCopy.freeSequenceNames(session, counterparts, schema)) {
            counterparts = objects.counterparts();
        }
        new PropertyCopy(session, copyId, schema, counterparts).follow(repair);
        SequenceValues sequences = new SequenceValues(session, copyId, source);
        sequences.follow(counterparts, repair || cutover);
        new MaterializedViews(session, copyId, source).follow(counterparts, repair);
        warnings.addAll(cutover ? sequences.readBack(counterparts) : objects.undropped());
        return warnings;
    }

    private ObjectCopy objects(DdlSession session, SourceSchema schema) {
        return new ObjectCopy(
                session,
                copyId,
                schema,
                () -> new SchemaComparison(source, target.sql(), schema.plans()).unequalObjects());
    }

    private List<String> firingTriggers(DdlSession session, List<TablePlan> plans) throws SQLException {
        Set<TableName> tables = plans.stream().map(plan -> plan.target().name()).collect(Collectors.toSet());
        List<String> warnings = new ArrayList<>();
        target.sql().each(FIRING, row -> {
            TableName table = new TableName(row.getString(1), row.getString(2));
            if (tables.contains(table) && session.firesOnCopiedRows(row.getString(4))) {
                warnings.add("the target's " + row.getString(3) + " on " + table
                        + " fires on copied rows; disable it until the cutover"
                        + (row.getString(4).equals("O") ? ", or " + ForeignKeys.replicaRoleFix(target.sql()) : ""));
            }
        });
        return warnings;
    }

    @Override
    public Comparison compare(List<TablePlan> plans) throws SQLException {
        Map<String, Entry> entries = new HashMap<>();
        for (String section : SECTIONS) {
            entries.putAll(entries(section));
        }
        Comparison comparison =
                new SchemaComparison(source, target.sql(), plans).result(entries, tableWarnings.read(), rules);
        target.commit();
        return comparison;
    }

    @Override
    public Findings checkCutover(List<TablePlan> plans) throws SQLException {
        Set<CatalogObject> wanted =
                SourceSchema.read(source, program, rules, plans, true).scope().wanted();
        Inventory present = Inventory.ofTarget(target.sql(), null);
        List<String> problems = new ArrayList<>(SequenceValues.obstacles(source, "source", wanted, "SELECT"));
        problems.addAll(SequenceValues.obstacles(
                target.sql(),
                "target",
                wanted.stream()
                        .map(object -> present.named(object.name()))
                        .filter(Objects::nonNull)
                        .toList(),
                "UPDATE"));
        problems.addAll(notCopied(SequenceValues.SECTION, _ -> true));
        DdlSession session = new DdlSession(target, DdlSession.Mode.DRY_RUN);
        Map<String, String> refused = new TreeMap<>();
        for (String section : List.of(ObjectCopy.SECTION, PropertyCopy.SECTION)) {
            for (Entry entry : entries(section).values()) {
                // A member of a publication cannot be tried on its own.
                if (entry.state() == State.AT_CUTOVER && !entry.definition().startsWith("ALTER PUBLICATION")) {
                    refused.put(
                            entry.object(),
                            session.attempt(entry.object(), () -> session.sql.execute(entry.definition())));
                    target.sql().connection().rollback();
                }
            }
        }
        target.commit();
        return new Findings(problems, notCopied(refused, Integer.MAX_VALUE));
    }

    @Override
    public List<String> complete(List<TablePlan> plans) throws SQLException {
        // The comparison reports what else the target refuses.
        List<String> warnings = follow(new DdlSession(target, DdlSession.Mode.CUTOVER), plans, false);
        warnings.addAll(
                notCopied(ObjectCopy.SECTION, entry -> entry.state() == State.LEFT_OUT && entry.definition() != null));
        target.commit();
        return warnings;
    }

    private Map<String, Entry> entries(String section) throws SQLException {
        return new ObjectStore(target, copyId, section).entries();
    }

    private List<String> notCopied(String section, Predicate<Entry> filter) throws SQLException {
        Map<String, String> reasons = new TreeMap<>();
        entries(section).values().stream().filter(filter).forEach(entry -> reasons.put(entry.object(), entry.reason()));
        return notCopied(reasons, section.equals(PropertyCopy.SECTION) ? MAX_NAMES : Integer.MAX_VALUE);
    }

    private static List<String> notCopied(Map<String, String> reasons, int maxNames) {
        return TargetNames.byReason(reasons, maxNames).entrySet().stream()
                .map(group -> "not copied: " + group.getValue() + ": " + group.getKey())
                .toList();
    }
}
