package io.millrace.sql.wire;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.Session;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/** The simple and the extended query protocol of one session. One thread uses it, and any may cancel. */
final class QueryProtocol implements AutoCloseable {

    private static final int BPCHAR_OID = 1042;
    /** Estimates of the heap for a prepared statement or a portal, and for each byte of its message. */
    private static final int ENTRY_BYTES = 4096;

    private static final int BYTES_PER_BYTE = 40;

    private record Prepared(
            Statement statement, String text, Session.Description description, MemoryPool.Account memory) {}

    private final Session session;
    private final MessageWriter out;
    private final Map<String, Prepared> statements = new HashMap<>();
    private final Map<String, Portal> portals = new HashMap<>();
    private final Map<String, String> reported = new HashMap<>();
    /** After an error in the extended protocol, messages are discarded up to the next Sync. */
    private boolean skipping;

    private String currentText = "";
    private volatile Portal running;
    private volatile boolean clientGone;

    QueryProtocol(Session session, MessageWriter out) {
        this.session = session;
        this.out = out;
        session.onNotice(text -> {
            try {
                out.notice(text);
                out.flush();
            } catch (IOException e) {
                // The statement continues, and the next write ends the connection.
            }
        });
    }

    void cancel() {
        Portal portal = running;
        if (portal != null) {
            portal.cancellation.cancel();
        }
    }

    /** Stops reading rows that nobody will receive. Changes that the client has sent still complete. */
    void clientGone() {
        clientGone = true;
        Portal portal = running;
        if (portal != null && !(portal.statement instanceof Statement.Change)) {
            portal.cancellation.cancel();
        }
    }

    /** @throws SqlException if the connection must end */
    void handle(Message message) throws IOException {
        if ("QPBDECHS".indexOf(message.type) < 0) {
            throw Message.violation("invalid frontend message type " + (int) message.type);
        }
        if (skipping && message.type != 'S') {
            return;
        }
        try {
            currentText = "";
            switch (message.type) {
                case 'Q' -> query(message);
                case 'P' -> parse(message);
                case 'B' -> bind(message);
                case 'D' -> describe(message);
                case 'E' -> execute(portal(message.string()), message.int32());
                case 'C' -> close(message);
                case 'H' -> out.flush();
                default -> skipping = false;
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            session.fail();
            closePortals();
            out.error("ERROR", Errors.forClient(e, currentText));
            out.flush();
            skipping = message.type != 'Q';
        }
        if (message.type == 'Q' || message.type == 'S') {
            ready();
        }
    }

    void ready() throws IOException {
        if (session.status() == Session.Status.IDLE) {
            closePortals();
        }
        for (Map.Entry<String, String> setting : session.settings().reported().entrySet()) {
            if (!setting.getValue().equals(reported.put(setting.getKey(), setting.getValue()))) {
                out.string(setting.getKey()).string(setting.getValue()).send('S');
            }
        }
        out.letter(session.status().letter).send('Z');
        out.flush();
    }

    private void query(Message message) throws IOException {
        currentText = message.string();
        message.end();
        List<Statement> parsed = session.parse(currentText);
        if (parsed.isEmpty()) {
            out.send('I');
        }
        try (MemoryPool.Account memory = session.account()) {
            memory.reserve((long) BYTES_PER_BYTE * message.size());
            for (Statement statement : parsed) {
                try (Portal portal =
                        new Portal(statement, currentText, Parameters.none(), null, _ -> false, session.account())) {
                    run(portal, 0, true);
                }
            }
        }
    }

    private void parse(Message message) throws IOException {
        String name = message.string();
        currentText = message.string();
        List<SqlType> types = new ArrayList<>();
        for (int count = message.count(); count > 0; count--) {
            types.add(parameterType(message.int32()));
        }
        message.end();
        if (!name.isEmpty() && statements.containsKey(name)) {
            throw SqlState.DUPLICATE_PREPARED_STATEMENT.error("prepared statement \"" + name + "\" already exists");
        }
        forget(name);
        List<Statement> parsed = session.parse(currentText);
        if (parsed.size() > 1) {
            throw SqlState.SYNTAX_ERROR.error("cannot insert multiple commands into a prepared statement");
        }
        Statement statement = parsed.isEmpty() ? null : parsed.getFirst();
        Session.Description description =
                statement == null ? new Session.Description(List.of(), null) : session.describe(statement, types);
        statements.put(
                name,
                new Prepared(
                        statement,
                        currentText,
                        description,
                        reserve(message.size() + description.parameters().size())));
        out.send('1');
    }

    private MemoryPool.Account reserve(int bytes) {
        MemoryPool.Account memory = session.account();
        memory.reserve(ENTRY_BYTES + (long) BYTES_PER_BYTE * bytes);
        return memory;
    }

    private static SqlType parameterType(int oid) {
        if (oid == 0 || oid == BPCHAR_OID) {
            return oid == 0 ? SqlType.UNKNOWN : SqlType.TEXT;
        }
        return SqlType.ofOid(oid).orElseThrow(() -> SqlException.unsupported("the parameter type with OID " + oid));
    }

    private void bind(Message message) throws IOException {
        String name = message.string();
        Prepared prepared = prepared(message.string());
        List<SqlType> types = prepared.description.parameters();
        IntPredicate binary = formats(message, types.size());
        int count = message.count();
        if (count != types.size()) {
            throw Message.violation("bind message supplies " + count
                    + " parameters, but the prepared statement requires " + types.size());
        }
        List<Object> values = new ArrayList<>();
        for (SqlType type : types) {
            byte[] bytes = message.value();
            values.add(
                    bytes == null
                            ? null
                            : binary.test(values.size())
                                    ? BinaryFormat.decode(type, bytes)
                                    : TextFormat.parse(
                                            type,
                                            TextFormat.decodeUtf8(bytes, 0, bytes.length),
                                            session.settings().zone()));
        }
        List<Column> columns = prepared.description.columns();
        IntPredicate resultFormats = formats(message, columns == null ? 0 : columns.size());
        message.end();
        if (!name.isEmpty() && portals.containsKey(name)) {
            throw SqlState.DUPLICATE_CURSOR.error("portal \"" + name + "\" already exists");
        }
        closePortal(name);
        portals.put(
                name,
                new Portal(
                        prepared.statement,
                        prepared.text,
                        Parameters.of(types, values),
                        columns,
                        resultFormats,
                        reserve(message.size())));
        out.send('2');
    }

    /** Reads format codes: none for text, one for all values, or one for each. */
    private static IntPredicate formats(Message message, int values) {
        int[] codes = new int[message.count()];
        Arrays.setAll(codes, _ -> message.count());
        if ((codes.length > 1 && codes.length != values) || Arrays.stream(codes).anyMatch(code -> code > 1)) {
            throw Message.violation("invalid format codes in bind message");
        }
        return index -> codes.length > 0 && codes[codes.length == 1 ? 0 : index] == 1;
    }

    private static boolean isStatement(Message message) {
        char kind = message.letter();
        if (kind != 'S' && kind != 'P') {
            throw Message.violation("invalid message subtype " + (int) kind);
        }
        return kind == 'S';
    }

    private void describe(Message message) throws IOException {
        if (!isStatement(message)) {
            Portal portal = portal(message.string());
            out.rowDescription(portal.columns, portal.binary);
            return;
        }
        Session.Description description = prepared(message.string()).description;
        out.int16(description.parameters().size());
        for (SqlType type : description.parameters()) {
            out.int32(type.oid());
        }
        out.send('t');
        out.rowDescription(description.columns(), _ -> false);
    }

    private void execute(Portal portal, int limit) throws IOException {
        currentText = portal.text;
        if (portal.statement == null) {
            out.send('I');
        } else {
            run(portal, limit, false);
        }
    }

    private void run(Portal portal, int limit, boolean describe) throws IOException {
        running = portal;
        try {
            if (clientGone) {
                clientGone();
            }
            Result result = portal.start(session);
            if (describe && result.cursor() != null) {
                out.rowDescription(result.columns(), portal.binary);
            }
            if (!describe && !oids(result.columns()).equals(oids(portal.columns))) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("cached plan must not change result type");
            }
            if (portal.statement instanceof Statement.Deallocate(String name) && name != null) {
                prepared(name);
                forget(name);
            } else if (result.tag().equals("DEALLOCATE ALL") || result.tag().equals("DISCARD ALL")) {
                List.copyOf(statements.keySet()).forEach(this::forget);
            }
            portal.send(session, out, limit);
        } finally {
            running = null;
        }
    }

    private static List<Integer> oids(List<Column> columns) {
        return columns == null
                ? List.of()
                : columns.stream().map(column -> column.type().oid()).toList();
    }

    private void close(Message message) throws IOException {
        if (isStatement(message)) {
            forget(message.string());
        } else {
            closePortal(message.string());
        }
        out.send('3');
    }

    private Prepared prepared(String name) {
        if (!statements.containsKey(name)) {
            throw SqlState.INVALID_SQL_STATEMENT_NAME.error("prepared statement \"" + name + "\" does not exist");
        }
        return statements.get(name);
    }

    private Portal portal(String name) {
        if (!portals.containsKey(name)) {
            throw SqlState.INVALID_CURSOR_NAME.error("portal \"" + name + "\" does not exist");
        }
        return portals.get(name);
    }

    private void forget(String name) {
        Optional.ofNullable(statements.remove(name)).ifPresent(prepared -> prepared.memory.close());
    }

    private void closePortal(String name) {
        Optional.ofNullable(portals.remove(name)).ifPresent(Portal::close);
    }

    private void closePortals() {
        List.copyOf(portals.keySet()).forEach(this::closePortal);
    }

    @Override
    public void close() {
        closePortals();
    }
}
