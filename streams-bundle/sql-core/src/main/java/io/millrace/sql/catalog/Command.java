package io.millrace.sql.catalog;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Map;

/**
 * A bound statement that a {@link Backend} executes. Each {@code text} is the whole statement with its passwords masked.
 * The names of options are in lower case unless they were quoted.
 */
public sealed interface Command {

    /** Exactly one of {@code url} and {@code topic} is null. */
    record CreateSource(
            RelationName name,
            boolean ifNotExists,
            TableDefinition definition,
            String url,
            String topic,
            Map<String, String> options,
            String text)
            implements Command {
        @Override
        public String toString() {
            return text;
        }
    }

    record CreateTable(
            RelationName name,
            boolean ifNotExists,
            TableDefinition definition,
            boolean appendOnly,
            Map<String, String> options,
            String text)
            implements Command {}

    /**
     * @param query        for {@link Relation#definition}
     * @param dependencies the relations that the query reads, directly or through plain views, and those views
     */
    record CreateView(
            RelationName name,
            boolean orReplace,
            List<Column> columns,
            String query,
            List<RelationName> dependencies,
            String text)
            implements Command {}

    /** @param plan optimized, and without the nodes and expressions that only one-time queries have */
    record CreateMaterializedView(
            RelationName name,
            boolean orReplace,
            boolean ifNotExists,
            List<Column> columns,
            Plan plan,
            boolean emitOnWindowClose,
            Map<String, String> options,
            String query,
            List<RelationName> dependencies,
            String text)
            implements Command {}

    /** Exactly one of {@code url} and {@code topic} is null. {@code table} is null unless it is given with a URL. */
    record CreateSink(
            RelationName name,
            boolean ifNotExists,
            Relation from,
            String url,
            String table,
            String topic,
            Map<String, String> options,
            String text)
            implements Command {
        @Override
        public String toString() {
            return text;
        }
    }

    record AlterSource(Statement.AlterSource statement) implements Command {}

    record Rename(ObjectKind kind, RelationName name, boolean ifExists, RelationName newName) implements Command {}

    /** @param paused false for RESUME */
    record Pause(ObjectKind kind, RelationName name, boolean ifExists, boolean paused) implements Command {}

    record Drop(ObjectKind kind, List<RelationName> names, boolean ifExists, boolean cascade) implements Command {}

    /** @param name null to derive it from the relation and the columns */
    record CreateIndex(String name, boolean ifNotExists, Relation relation, List<Index.Key> keys) implements Command {}

    record DropIndex(List<RelationName> names, boolean ifExists) implements Command {}

    /** Changes a table. Each row of its plan ends with the values of the RETURNING clause. */
    sealed interface Modification extends Command {
        Relation table();

        Plan plan();

        List<Column> returning();
    }

    /** @param plan returns the new rows: all visible columns, with their types and defaults */
    record Insert(Relation table, Plan plan, List<Column> returning) implements Modification {}

    /**
     * An INSERT with ON CONFLICT.
     *
     * @param plan as for {@link Update}; the old row is all NULL if there is none
     * @param updates whether the action is DO UPDATE
     */
    record Upsert(Relation table, Plan plan, boolean updates, List<Column> returning) implements Modification {}

    /** @param plan returns the visible columns of each old row, and then those of its replacement */
    record Update(Relation table, Plan plan, List<Column> returning) implements Modification {}

    /** @param plan returns the visible columns of the rows to delete */
    record Delete(Relation table, Plan plan, List<Column> returning) implements Modification {}

    record Flush() implements Command {}

    record Subscribe(Relation relation, Map<String, String> options) implements Command {}

    record ShowObjects(ObjectKind kind) implements Command {}

    record ShowCreate(ObjectKind kind, RelationName name) implements Command {}

    /** Describes a view without creating it. */
    record Explain(CreateMaterializedView command) implements Command {}

    record ExplainObject(ObjectKind kind, RelationName name) implements Command {}
}
