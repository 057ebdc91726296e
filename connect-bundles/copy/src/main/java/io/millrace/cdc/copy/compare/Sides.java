package io.millrace.cdc.copy.compare;

import io.millrace.cdc.copy.plan.Mask;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.TableName;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Both catalogs, and the settings that relate them.
 *
 * @param targetNames of the copied tables, as the target's catalog spells them
 */
record Sides(
        Inventory source,
        Inventory target,
        Rules rules,
        Map<TableName, TableName> targetNames,
        Spelling sourceSpelling,
        Spelling targetSpelling) {
    static Sides of(Inventory source, Inventory target, Rules rules, Map<TableName, TableName> targetNames) {
        boolean exact = source.version.equals(target.version);
        return new Sides(
                source,
                target,
                rules,
                targetNames,
                new Spelling(source, source, exact, source.engine == target.engine),
                new Spelling(target, source, exact, source.engine == target.engine));
    }

    boolean mysqlFamily() {
        return source.engine != Engine.POSTGRESQL && target.engine != Engine.POSTGRESQL;
    }

    boolean sameKind() {
        return source.engine == target.engine;
    }

    boolean sameVersion() {
        return source.version.equals(target.version);
    }

    boolean selectsAll() {
        return rules.tables().isEmpty() && rules.excludedTables().isEmpty();
    }

    boolean keeps(String collation) {
        return sameKind() || Counterparts.isCommon(collation);
    }

    TableName targetName(TableName table) {
        return targetNames.getOrDefault(table, table);
    }

    /** Whether the target's table has a trigger, with which the user may have replaced ON UPDATE. */
    boolean hasTrigger(TablePlan plan) {
        return target.items.stream()
                .anyMatch(item ->
                        item.kind().equals("TRIGGER") && plan.target().name().equals(item.table()));
    }

    Mask.Kind mask(TablePlan plan, String column) {
        List<String> names = Stream.concat(
                        Stream.of(plan.source().name()), plan.source().lineage().ancestors().stream())
                .flatMap(table -> Stream.of(table.name(), table.toString()))
                .toList();
        return rules.columns().stream()
                .filter(rule -> rule.column().equals(column) && names.contains(rule.table()))
                .map(rule -> rule.mask().kind())
                .reduce(Mask.Kind.NONE, (earlier, later) -> later == Mask.Kind.NONE ? earlier : later);
    }
}
