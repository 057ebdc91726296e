package io.millrace.sql.ast;

import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;

/** A statement as written. Optional parts are null. Each {@code text} has its passwords masked. */
public sealed interface Statement {

    /** A statement that changes data or the catalog. */
    sealed interface Change extends Statement {}

    /** A change that a transaction block can roll back. */
    sealed interface RowChange extends Change {}

    /** A statement that the session executes itself. */
    sealed interface Control extends Statement {}

    record Select(Query query) implements Statement {}

    record Explain(Statement statement) implements Statement {}

    record ExplainObject(ObjectKind kind, RelationName name) implements Statement {}

    /** @param defaultText the text of the DEFAULT expression */
    record ColumnDefinition(
            String name, SqlType type, boolean notNull, Expression defaultValue, String defaultText, int position) {}

    record Watermark(String column, Expression expression) {}

    record Elements(List<ColumnDefinition> columns, List<String> primaryKey, Watermark watermark) {}

    record CreateSource(
            RelationName name,
            boolean ifNotExists,
            Elements elements,
            String url,
            String topic,
            Map<String, String> options,
            String text)
            implements Change {}

    record CreateTable(
            RelationName name,
            boolean ifNotExists,
            Elements elements,
            boolean appendOnly,
            Map<String, String> options,
            String text)
            implements Change {}

    record CreateView(
            RelationName name, boolean orReplace, List<String> columns, Query query, String queryText, String text)
            implements Change {}

    record CreateMaterializedView(
            RelationName name,
            boolean orReplace,
            boolean ifNotExists,
            List<String> columns,
            Query query,
            boolean emitOnWindowClose,
            Map<String, String> options,
            String queryText,
            String text)
            implements Change {}

    record CreateSink(
            RelationName name,
            boolean ifNotExists,
            From.Table from,
            String url,
            String table,
            String topic,
            Map<String, String> options,
            String text)
            implements Change {}

    /** @param table its name in the database; null with {@link Action#SET} */
    record AlterSource(
            RelationName name, Action action, RelationName table, boolean cascade, Map<String, String> options)
            implements Change {
        public enum Action {
            ADD,
            DROP,
            REFRESH,
            SET
        }
    }

    record Rename(ObjectKind kind, RelationName name, boolean ifExists, RelationName newName) implements Change {}

    /** @param paused false for RESUME */
    record Pause(ObjectKind kind, RelationName name, boolean ifExists, boolean paused) implements Change {}

    record Drop(ObjectKind kind, List<RelationName> names, boolean ifExists, boolean cascade) implements Change {}

    /** @param name null to derive it from the relation and the columns */
    record CreateIndex(String name, boolean ifNotExists, From.Table relation, List<Query.SortItem> keys)
            implements Change {}

    record DropIndex(List<RelationName> names, boolean ifExists) implements Change {}

    /** @param query null for DEFAULT VALUES */
    record Insert(
            From.Table table, List<String> columns, Query query, OnConflict onConflict, List<Query.Item> returning)
            implements RowChange {}

    /** @param assignments none for DO NOTHING */
    record OnConflict(
            List<String> columns,
            String constraint,
            Map<String, Expression> assignments,
            Expression where,
            int position) {}

    record Update(From.Table table, Map<String, Expression> assignments, Expression where, List<Query.Item> returning)
            implements RowChange {}

    record Delete(From.Table table, Expression where, boolean truncate, List<Query.Item> returning)
            implements RowChange {}

    record Flush() implements Statement {}

    record Subscribe(From.Table relation, Map<String, String> options) implements Statement {}

    record Describe(From.Table relation) implements Statement {}

    record ShowObjects(ObjectKind kind) implements Statement {}

    record ShowCreate(ObjectKind kind, RelationName name) implements Statement {}

    /** @param name null for all settings */
    record ShowSetting(String name) implements Statement {}

    /**
     * @param name  null for all settings
     * @param value null for the default
     * @param local whether the value lasts only until the end of the transaction
     */
    record SetSetting(String name, String value, boolean local, String tag) implements Control {}

    record DiscardAll() implements Control {}

    /** Has nothing to do, because there is no LISTEN. Pools send it to reset a session. */
    record Unlisten() implements Control {}

    record Prepare(String name, List<SqlType> types, Statement statement, String text) implements Control {}

    record Execute(String name, List<Expression> arguments) implements Control {}

    /** @param name null for all prepared statements */
    record Deallocate(String name) implements Control {}

    /** @param length that of the statement's text */
    record DeclareCursor(String name, boolean binary, boolean hold, Statement query, int length) implements Control {}

    record Fetch(String cursor, long count, boolean move) implements Control {}

    /** @param name null for all cursors */
    record CloseCursor(String name) implements Control {}

    record CopyOut(Statement query, Map<String, List<String>> options) implements Control {}

    /** @param readOnly "on" or "off" */
    record Begin(String readOnly, String tag) implements Control {}

    /** @param readOnly "on" or "off" */
    record SetTransaction(String readOnly) implements Control {}

    record Savepoint(String name) implements Control {}

    record Release(String name) implements Control {}

    record RollbackTo(String name) implements Control {}

    record EndTransaction(boolean commit) implements Control {}
}
