package io.millrace.cdc.copy.compare;

import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.SchemaCopy.Difference;
import io.millrace.cdc.copy.database.SchemaCopy.Difference.Kind;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the schemas of an open source and target. The copy's records only explain differences that it has found. */
public record SchemaComparison(Source source, Target target, Rules rules, ProgressReader progress) {
    /**
     * @param warnings     by table id
     * @param sharesTarget whether other copies write to the same database
     */
    public record Progress(boolean cutOver, Map<String, List<String>> warnings, boolean sharesTarget) {}

    public interface ProgressReader {
        Progress read() throws SQLException;
    }

    /**
     * Objects are given by kind and name, such as {@code view sales} or {@code foreign key buyer of table orders}.
     *
     * @param created     the objects that the copy created, and for each whether the target still prints it as then
     * @param preexisting what the target had before the copy
     * @param suspended   the user's triggers and events that are dropped until the cutover
     * @param prepared    the target's tables that the user created
     */
    public record History(
            Map<String, Omission> omissions,
            Map<String, Boolean> created,
            Set<String> preexisting,
            Set<String> suspended,
            Predicate<TableName> prepared) {}

    /** Returns the value of {@link History#preexisting} for a new copy. */
    public Set<String> objectsInTarget() throws SQLException {
        Inventory inventory = read(target.sql(), target.engine());
        return Stream.concat(
                        inventory.items.stream().map(Inventory.Item::label),
                        inventory.tables.keySet().stream().map(table -> "table " + table))
                .collect(Collectors.toSet());
    }

    public SchemaCopy.Comparison run(List<TablePlan> plans, History history) throws SQLException {
        Map<TableName, TableName> targetNames = new HashMap<>();
        Map<TableName, String> tableIds = new HashMap<>();
        for (TablePlan plan : plans) {
            targetNames.put(plan.source().name(), target.canonical(plan.target().name()));
            tableIds.put(target.canonical(plan.target().name()), plan.source().id());
        }
        if (target.engine() == Engine.POSTGRESQL) {
            // The session is tuned for looking up rows by key.
            target.sql().execute("SET LOCAL enable_hashjoin = on; SET LOCAL enable_seqscan = on; SET LOCAL jit = off");
        }
        Sides sides =
                Sides.of(read(source.sql(), source.engine()), read(target.sql(), target.engine()), rules, targetNames);
        Progress now = progress.read();
        Report report = new Report();
        plans.forEach(plan -> compareTable(sides, plan, history, now, report));
        new ItemComparison(sides, history, now, tableIds, report).run();
        if (sides.mysqlFamily() && !now.sharesTarget()) {
            compareDatabases(sides, history, report);
        }
        history.omissions().forEach((object, omission) -> {
            // The catalogs do not differ in these.
            if (object.matches("(?s)(account|setting|time zone of|called function|database name in) .*")) {
                report.omitted(object, omission);
            }
        });
        if (!now.cutOver()) {
            report.atCutover("sequence and AUTO_INCREMENT values");
        }
        addLimits(sides, report);
        target.commit();
        return report.result();
    }

    private static Inventory read(Sql sql, Engine engine) throws SQLException {
        return engine == Engine.POSTGRESQL ? PostgresInventory.read(sql) : MysqlInventory.read(sql, engine);
    }

    private static void compareTable(Sides sides, TablePlan plan, History history, Progress progress, Report report) {
        String id = plan.source().id();
        String table = "table " + plan.source().name();
        Inventory.Table original = sides.source().tables.get(plan.source().name());
        Inventory.Table copy =
                sides.target().tables.get(sides.targetName(plan.source().name()));
        if (original == null || copy == null) {
            report.add(copy == null ? Kind.MISSING : Kind.EXTRA, table, null, id);
            return;
        }
        boolean prepared = history.prepared().test(plan.target().name());
        boolean ported = prepared && !sides.sameKind();
        if (ported) {
            report.notCompared(
                    "the types, options and additions of prepared tables",
                    plan.target().name().toString());
        }
        TableFacts facts = new TableFacts(sides, plan, original, copy, ported);
        if (progress.cutOver()) {
            facts.addNextValue();
        }
        for (Difference difference : Report.differences(facts.expected, facts.found)) {
            String part = difference.object();
            String object = part + " of " + table;
            Omission omission = history.omissions()
                    .getOrDefault(object, explain(part, progress.warnings().getOrDefault(id, List.of())));
            if (omission != null && difference.kind() == Kind.DIFFERENT && part.matches("(?s)(index|constraint) .*")) {
                report.substituted(object);
            } else if (omission != null) {
                report.omitted(object, omission);
            } else if (difference.kind() == Kind.MISSING
                    && part.startsWith("foreign key ")
                    && !progress.cutOver()
                    && !history.created().containsKey(object)) {
                report.atCutover("foreign keys", part.substring("foreign key ".length()));
            } else if (part.equals(Inventory.STORAGE) && facts.found.get(part).isEmpty()) {
                report.add(Kind.NOT_COPIED, object, facts.expected.get(part), null);
            } else if (ported && !part.startsWith("column ")) {
                report.add(Kind.NOT_COPIED, object, "the prepared table differs; " + difference.detail(), null);
            } else if (sides.mysqlFamily() && plan.source().clauses() == null) {
                report.add(
                        Kind.NOT_COPIED,
                        object,
                        "an earlier release created the table; drop it in the target and run verify --repair",
                        null);
            } else {
                report.add(difference.kind(), object, difference.detail(), prepared ? null : id);
            }
        }
    }

    /** @return null unless one of the table's warnings is about this part */
    private static Omission explain(String part, List<String> warnings) {
        for (String warning : warnings) {
            String[] sentence =
                    warning.replaceFirst("^identity of ", "default of ").split(" is not copied(: |$)", 2);
            if (sentence.length == 2 && sentence[0].equals(part)) {
                return new Omission(sentence[1], sentence[1].endsWith("excluded or masked"));
            }
        }
        return null;
    }

    private static void compareDatabases(Sides sides, History history, Report report) {
        String object = "collation of the database";
        if (history.omissions().containsKey(object)) {
            report.omitted(object, history.omissions().get(object));
        } else if (sides.rules().tables().isEmpty() && sides.keeps(sides.source().collation)) {
            Report.differences(
                            Map.of(object, Spelling.collation(sides.source().collation)),
                            Map.of(object, Spelling.collation(sides.target().collation)))
                    .forEach(difference -> report.add(Kind.DIFFERENT, object, difference.detail(), null));
        }
        Set<TableName> copied = Set.copyOf(sides.targetNames().values());
        sides.target().tables.keySet().stream()
                .filter(table -> sides.selectsAll() && !copied.contains(table))
                .map(table -> "table " + table)
                .filter(table -> !history.preexisting().contains(table))
                .sorted()
                .forEach(table -> report.add(Kind.EXTRA, table, null, null));
    }

    private void addLimits(Sides sides, Report report) throws SQLException {
        if (source.engine() != Engine.POSTGRESQL) {
            new Visibility(source.sql()).describe("source").forEach(report::notCompared);
        }
        if (!sides.mysqlFamily()) {
            report.notCompared(
                    "collations, the expressions of checks and defaults, the order of columns, comments,"
                            + " storage options, partitioning, privileges, server settings, and other objects that only the target has");
            return;
        }
        new Visibility(target.sql()).describe("target").forEach(report::notCompared);
        report.notCompared(
                "accounts, most server settings, privileges on several databases or of the copy's users, tablespaces, periods,"
                        + " and the order and parsers of indexes");
        if (!sides.sameVersion()) {
            report.notCompared("binary defaults, whether routines and triggers run on the target's version, and the "
                    + (sides.sameKind() ? "" : "functions and the ") + "structure of expressions in tables");
        }
    }
}
