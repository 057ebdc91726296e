package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Binder;
import io.millrace.sql.bind.BoundQuery;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.catalog.Memory;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.exec.QueryRun;
import io.millrace.sql.function.SessionInfo;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.PlanText;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.system.SystemCatalog;
import io.millrace.sql.system.SystemRelations;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** One statement while it is bound and run. It looks up each relation once, and owns the statement's memory. */
final class StatementRun implements Execution, SessionInfo, AutoCloseable {

    private static final List<Column> PLAN = textColumns("QUERY PLAN");
    private static final List<Column> DESCRIPTION = textColumns("column", "type", "properties");

    private final Session session;
    private final Cancellation cancellation;
    private final MemoryPool.Account memory;
    private final Binder binder;
    private final Parameters parameters;
    private final long startTime = now();
    private final Map<RelationName, Optional<Relation>> relations = new HashMap<>();
    private SystemCatalog system;
    boolean skipped;

    StatementRun(Session session, Parameters parameters, Cancellation cancellation) {
        this.session = session;
        this.cancellation = cancellation;
        this.parameters = parameters;
        this.memory = session.account();
        this.binder = new Binder(
                (name, view) -> find(name).map(found -> view == null ? found : session.backend.asSeenBy(view, found)),
                this,
                parameters);
    }

    static long now() {
        return DateTimes.toMicros(Instant.now());
    }

    private static List<Column> textColumns(String... names) {
        return Exprs.map(List.of(names), name -> new Column(name, SqlType.TEXT));
    }

    private Optional<Relation> find(RelationName name) {
        return name.isSystem() ? SystemRelations.find(name) : relations.computeIfAbsent(name, session.backend::find);
    }

    @Override
    public SystemCatalog catalog() {
        if (system == null) {
            system = new SystemCatalog(session.backend, this, session.settings.all());
        }
        return system;
    }

    /** Returns null if the statement returns no rows. */
    List<Column> describe(Statement statement) {
        return switch (statement) {
            case Statement.Control _ -> null;
            case Statement.Select select -> binder.query(select.query()).columns();
            case Statement.Explain(Statement.Select select) -> {
                binder.query(select.query());
                yield PLAN;
            }
            case Statement.Describe _ -> DESCRIPTION;
            case Statement.ShowSetting show ->
                show.name() == null ? textColumns("name", "setting") : textColumns(Settings.name(show.name()));
            default -> {
                List<Column> columns = session.backend.describe(binder.command(statement));
                yield columns.isEmpty() ? null : columns;
            }
        };
    }

    Result execute(Statement statement) {
        Result result = null;
        try {
            result = result(statement);
            return result.cursor() == null
                    ? result
                    : new Result(result.tag(), result.columns(), closing(result.cursor()));
        } finally {
            if (result == null || result.cursor() == null) {
                close();
            }
        }
    }

    private Result result(Statement statement) {
        return switch (statement) {
            case Statement.Select select -> session.backend.startQuery(() -> query(select));
            case Statement.Explain(Statement.Select select) -> {
                Plan plan = binder.query(select.query()).plan();
                List<String> lines =
                        Exprs.concat(PlanText.lines(plan), scanner().explain(plan, memory));
                yield new Result("EXPLAIN", PLAN, Cursor.of(Exprs.map(lines, line -> new Object[] {line})));
            }
            case Statement.Describe describe -> {
                Relation relation = binder.relation(describe.relation());
                yield Result.rows(DESCRIPTION, Cursor.of(Exprs.map(relation.columns(), column ->
                        new Object[] {column.name(), column.type().sqlName(), properties(relation, column)})));
            }
            case Statement.ShowSetting show ->
                new Result(
                        "SHOW",
                        describe(show),
                        Cursor.of(
                                show.name() != null
                                        ? Collections.singletonList(new Object[] {setting(show.name())})
                                        : session.settings.all().entrySet().stream()
                                                .map(entry -> new Object[] {entry.getKey(), entry.getValue()})
                                                .toList()));
            case Statement.Delete delete
            when delete.truncate() -> {
                session.backend.execute(binder.command(delete), this);
                yield Result.done("TRUNCATE TABLE");
            }
            case Statement.CreateMaterializedView view -> planView(statement, view);
            case Statement.Explain(Statement.CreateMaterializedView view) -> planView(statement, view);
            default -> command(statement);
        };
    }

    /** A view may be rebuilt while the query waits for its snapshot. The old types would round its values. */
    private Result query(Statement.Select select) {
        Result result = start(select);
        while (closeIfOutdated(result.cursor())) {
            cancellation.check();
            relations.clear();
            result = start(select);
        }
        return result;
    }

    private boolean closeIfOutdated(Cursor rows) {
        boolean outdated = true;
        try {
            outdated = relations.values().stream()
                    .anyMatch(found ->
                            found.filter(session.backend::hasOtherTypes).isPresent());
            return outdated;
        } finally {
            if (outdated) {
                rows.close();
            }
        }
    }

    private Result start(Statement.Select select) {
        KeyLookup lookup = session.lookups.plan(select);
        KeyRange range = lookup != null && lookup.relation().equals(binder.relation(lookup.table()))
                ? lookup.range(parameters, zone())
                : null;
        Result found = range == null ? null : lookup.run(range, session.backend, this);
        if (found != null) {
            return found;
        }
        BoundQuery query = binder.query(select.query());
        session.lookups.put(select, KeyLookup.of(select.query(), query.columns(), binder::relation, session.backend));
        return Result.rows(query.columns(), open(query.plan()));
    }

    private Result command(Statement statement) {
        Command command = binder.command(statement);
        return session.block != null
                        && statement instanceof Statement.Change
                        && !(statement instanceof Statement.RowChange)
                ? session.block.changeCatalog(command, this)
                : session.backend.execute(command, this);
    }

    /** A plan has no positions, so what the backend cannot maintain is reported at the query. */
    private Result planView(Statement statement, Statement.CreateMaterializedView view) {
        try {
            return command(statement);
        } catch (SqlException e) {
            throw e.state() == SqlState.FEATURE_NOT_SUPPORTED
                    ? e.at(view.query().position())
                    : e;
        }
    }

    private static String properties(Relation relation, Column column) {
        StringJoiner properties = new StringJoiner(", ");
        if (relation.primaryKey().contains(column.name())) {
            properties.add("primary key");
        }
        if (!column.nullable()) {
            properties.add("not null");
        }
        if (column.defaultValue() != null) {
            properties.add("default " + column.defaultValue());
        }
        if (column.hidden()) {
            properties.add("not in *");
        }
        return properties.toString();
    }

    private Cursor closing(Cursor rows) {
        return new Cursor() {
            @Override
            public Object[] next() {
                cancellation.check();
                return rows.next();
            }

            @Override
            public boolean ready() {
                return rows.ready();
            }

            @Override
            public void close() {
                StatementRun.this.close();
                rows.close();
            }
        };
    }

    @Override
    public void close() {
        memory.close();
    }

    @Override
    public Cursor run(Plan plan) {
        Cursor rows = open(plan);
        if (closeIfOutdated(rows)) {
            throw SqlState.SERIALIZATION_FAILURE.error(
                    "a column has got another type during the statement; run it again");
        }
        return rows;
    }

    private Cursor open(Plan plan) {
        Set<RelationName> scanned = new HashSet<>();
        Plans.visit(plan, node -> {
            if (node instanceof Plan.Scan scan && !scan.relation().isSystem()) {
                scanned.add(scan.relation());
            }
        });
        Cursor rows = QueryRun.start(plan, scanner(), cancellation, memory);
        session.backend.beginScans(scanned, this);
        return rows;
    }

    private PlanScanner scanner() {
        return new PlanScanner(session.backend, this, name -> find(name).orElseThrow(), this::scanSystem);
    }

    private Cursor scanSystem(Plan.Scan scan) {
        return scan.relation().name().equals(ActivityListing.NAME)
                ? ActivityListing.scan(session, scan.columns())
                : catalog().scan(scan);
    }

    @Override
    public void reserve(long bytes) {
        memory.reserve(bytes);
    }

    @Override
    public Memory sessionAccount() {
        return session.account();
    }

    @Override
    public long lockTimeoutMillis() {
        return session.settings.millis("lock_timeout");
    }

    @Override
    public void skip(String notice) {
        skipped = true;
        notice(notice);
    }

    @Override
    public Cancellation cancellation() {
        return cancellation;
    }

    @Override
    public void notice(String text) {
        if (!setting("client_min_messages").matches("(?i)warning|error")) {
            session.notices.accept(Secrets.mask(text));
        }
    }

    @Override
    public ZoneId zone() {
        return session.settings.zone();
    }

    @Override
    public String setting(String name) {
        return session.settings.get(name);
    }

    @Override
    public String user() {
        return session.user;
    }

    @Override
    public String database() {
        return session.database;
    }

    @Override
    public int processId() {
        return session.id;
    }

    @Override
    public long transactionTime() {
        return session.block == null ? startTime : session.block.startTime;
    }

    @Override
    public long statementTime() {
        return startTime;
    }

    @Override
    public long clockTime() {
        return now();
    }

    @Override
    public SearchPath searchPath() {
        String text = setting(SearchPath.SETTING);
        return text.equals(RelationName.DEFAULT_SCHEMA) ? SearchPath.DEFAULT : SearchPath.parse(text, user());
    }

    @Override
    public List<String> currentSchemas() {
        return searchPath().schemas().stream()
                .filter(schema ->
                        schema.equals(RelationName.DEFAULT_SCHEMA) || catalog().hasSchema(schema))
                .toList();
    }

    @Override
    public boolean hasObject(RelationName name) {
        return session.backend.hasObject(name);
    }

    @Override
    public void set(String name, String value, boolean untilTransactionEnds) {
        session.set(name, value, untilTransactionEnds);
    }

    @Override
    public boolean stopSession(long processId, boolean terminate) {
        return session.node.signal(session, processId, terminate);
    }

    /** How EXPLAIN shows the argument of a function that depends on the session. */
    @Override
    public String toString() {
        return "session";
    }
}
