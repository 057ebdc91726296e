package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.parse.LookupText;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.PreparedStatements;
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

/** The simple and the extended query protocol of one session. One thread uses it. */
final class QueryProtocol implements AutoCloseable {

    private static final int BPCHAR_OID = 1042;

    private final Session session;
    private final MessageWriter out;
    private final Map<String, Portal> portals = new HashMap<>();
    private final Map<String, String> reported = new HashMap<>();
    private int reportedVersion = -1;
    /** After an error in the extended protocol, messages are discarded up to the next Sync. */
    private boolean skipping;

    /**
     * The portal whose Describe is not answered yet. PostgreSQL locks the relations from Parse to Sync, so an unnamed
     * statement never fails because their columns change. Here the description waits for a directly following Execute.
     */
    private Portal undescribed;

    private String currentText = "";
    private volatile Portal running;
    private volatile boolean clientGone;

    QueryProtocol(Session session, MessageWriter out) {
        this.session = session;
        this.out = out;
        session.onNotice(text -> notice("NOTICE", "00000", text));
        session.onWarning(warning -> notice("WARNING", warning.state().code(), warning.getMessage()));
    }

    private void notice(String severity, String code, String text) {
        try {
            out.notice(severity, code, text);
            out.flush();
        } catch (IOException e) {
            // The statement continues, and the next write ends the connection.
        }
    }

    /** Stops reading rows that nobody will receive. Changes that the client has sent still complete. */
    void clientGone() {
        clientGone = true;
        Portal portal = running;
        if (portal != null
                && !(portal.statement instanceof Statement.Change
                        || portal.statement instanceof Statement.EndTransaction)) {
            portal.cancellation.cancel();
        }
    }

    /** @throws SqlException if the connection must end */
    void handle(Message message) throws IOException {
        if ("QPBDECHSFdcf".indexOf(message.type) < 0) {
            throw Message.violation("invalid frontend message type " + (int) message.type);
        }
        if (skipping && message.type != 'S') {
            return;
        }
        boolean simple = message.type == 'Q' || message.type == 'F';
        try {
            currentText = "";
            message.charset = out.charset;
            if (message.type != 'E') {
                sendDescription();
            }
            if (message.refusal != null) {
                throw message.refusal;
            }
            switch (message.type) {
                case 'Q' -> query(message);
                case 'P' -> parse(message);
                case 'B' -> bind(message);
                case 'D' -> describe(message);
                case 'E' -> execute(message.string(), message.int32());
                case 'C' -> close(message);
                case 'H' -> out.flush();
                case 'S' -> skipping = false;
                case 'F' -> throw SqlException.unsupported("the protocol's function call message");
                default -> {
                    // PostgreSQL ignores the data of a COPY that has failed.
                }
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            if (session.activity().termination() != null) {
                throw session.activity().termination();
            }
            session.fail();
            sendDescription();
            out.error("ERROR", Errors.forClient(e, currentText));
            skipping = !simple;
            if (skipping) {
                out.flush();
            }
        } finally {
            session.activity().stop();
        }
        if (simple || message.type == 'S') {
            ready();
        }
    }

    void ready() throws IOException {
        if (session.status() == Session.Status.IDLE) {
            closePortals();
        }
        if (reportedVersion != session.settings().version()) {
            reportedVersion = session.settings().version();
            out.charset = session.settings().charset();
            for (Map.Entry<String, String> setting :
                    session.settings().reported().entrySet()) {
                if (!setting.getValue().equals(reported.put(setting.getKey(), setting.getValue()))) {
                    out.string(setting.getKey()).string(setting.getValue()).send('S');
                }
            }
        }
        out.letter(session.status().letter).send('Z');
        out.flush();
    }

    private List<Statement> parseText() {
        session.activity().start(currentText, null, session.activity().newCancellation());
        return session.parse(currentText);
    }

    private void query(Message message) throws IOException {
        currentText = message.string();
        message.end();
        session.prepared().remove("");
        closePortal("");
        LookupText lookup = LookupText.of(currentText);
        List<Statement> known = lookup == null ? null : session.parse(lookup);
        List<Statement> parsed = known == null ? parseText() : known;
        Parameters constants = known == null ? Parameters.none() : Parameters.of(lookup.types(), lookup.values());
        if (parsed.isEmpty()) {
            out.send('I');
        }
        try (MemoryPool.Account memory = session.account()) {
            memory.reserve(PreparedStatements.bytesFor(message.size()));
            for (Statement statement : parsed) {
                boolean binary = session.cursors().isBinary(statement);
                try (Portal portal = new Portal(session, statement, currentText, constants, null, _ -> binary)) {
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
        if (name.isEmpty()) {
            session.prepared().remove(name);
        }
        List<Statement> parsed = parseText();
        if (parsed.size() > 1) {
            throw SqlState.SYNTAX_ERROR.error("cannot insert multiple commands into a prepared statement");
        }
        session.prepared().add(name, parsed.isEmpty() ? null : parsed.getFirst(), currentText, types);
        out.send('1');
    }

    private static SqlType parameterType(int oid) {
        if (oid == 0 || oid == BPCHAR_OID) {
            return oid == 0 ? SqlType.UNKNOWN : SqlType.TEXT;
        }
        return SqlType.ofOid(oid).orElseThrow(() -> SqlException.unsupported("the parameter type with OID " + oid));
    }

    private void bind(Message message) throws IOException {
        String name = message.string();
        String statement = message.string();
        PreparedStatements.Prepared prepared = session.prepared().get(statement);
        List<SqlType> types = prepared.description().parameters();
        IntPredicate binary = formats(message, types.size());
        int count = message.count();
        if (count != types.size()) {
            throw Message.violation("bind message supplies " + count
                    + " parameters, but the prepared statement requires " + types.size());
        }
        session.checkNotFailed(prepared.statement());
        List<Object> values = new ArrayList<>();
        for (SqlType type : types) {
            values.add(parameter(type, message.value(), binary.test(values.size())));
        }
        List<Column> columns = prepared.statement() instanceof Statement.Fetch
                ? session.describe(prepared.statement(), types).columns()
                : prepared.description().columns();
        IntPredicate resultFormats = formats(message, columns == null ? 0 : columns.size());
        message.end();
        if (!name.isEmpty() && portals.containsKey(name)) {
            throw SqlState.DUPLICATE_CURSOR.error("portal \"" + name + "\" already exists");
        }
        closePortal(name);
        Portal portal = new Portal(
                session, prepared.statement(), prepared.text(), Parameters.of(types, values), columns, resultFormats);
        portal.adaptable = statement.isEmpty() && prepared.statement() instanceof Statement.Select;
        // A named portal may outlast its statement.
        portal.memory.reserve(PreparedStatements.bytesFor(
                (long) message.size() + (name.isEmpty() ? 0 : prepared.text().length())));
        portals.put(name, portal);
        out.send('2');
    }

    private Object parameter(SqlType type, byte[] bytes, boolean binary) {
        if (bytes == null) {
            return null;
        }
        return binary
                ? BinaryFormat.decode(type, Transcoding.convert(type, bytes, out.charset, UTF_8))
                : TextFormat.parse(
                        type,
                        Transcoding.decode(bytes, 0, bytes.length, out.charset),
                        session.settings().zone());
    }

    /** Reads format codes: none for text, one for all values, or one for each. */
    private static IntPredicate formats(Message message, int values) {
        int[] codes = new int[message.count()];
        Arrays.setAll(codes, _ -> message.count());
        if ((codes.length > 1 && codes.length != values) || Arrays.stream(codes).anyMatch(code -> code > 1)) {
            throw Message.violation("invalid format codes in bind message");
        }
        return index -> codes.length > 0 && codes[Math.min(index, codes.length - 1)] == 1;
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
            String name = message.string();
            if (!portals.containsKey(name) && session.cursors().columns(name) != null) {
                out.rowDescription(session.cursors().columns(name), _ -> false);
            } else {
                undescribed = portal(name);
                if (!undescribed.adaptable) {
                    sendDescription();
                }
            }
            return;
        }
        Session.Description description =
                session.prepared().get(message.string()).description();
        out.int16(description.parameters().size());
        for (SqlType type : description.parameters()) {
            out.int32(type.oid());
        }
        out.send('t');
        out.rowDescription(description.columns(), _ -> false);
    }

    private void sendDescription() throws IOException {
        Portal portal = undescribed;
        if (portal != null) {
            undescribed = null;
            portal.adaptable = false;
            out.rowDescription(portal.columns, portal.binary);
        }
    }

    private void execute(String name, int limit) throws IOException {
        Portal portal = portal(name);
        if (portal != undescribed) {
            sendDescription();
        }
        currentText = portal.text;
        if (portal.statement == null) {
            out.send('I');
            return;
        }
        session.checkNotFailed(portal.statement);
        if (portal.isSpent()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error("portal \"" + name + "\" cannot be run");
        }
        try {
            run(portal, limit, false);
        } catch (RuntimeException | Error e) {
            closePortal(name);
            throw e;
        }
    }

    private void run(Portal portal, int limit, boolean describe) throws IOException {
        running = portal;
        try {
            session.activity().start(portal.text, portal.statement, portal.cancellation);
            if (clientGone) {
                clientGone();
            }
            if (portal.statement instanceof Statement.EndTransaction && session.status() != Session.Status.IDLE) {
                closePortals();
            }
            Result result = portal.start();
            out.charset = session.settings().charset();
            List<Column> columns =
                    result.cursor() == null || portal.statement instanceof Statement.CopyOut ? null : result.columns();
            if (portal == undescribed) {
                portal.columns = columns;
                sendDescription();
            }
            if (describe && columns != null) {
                out.rowDescription(columns, portal.binary);
            }
            if (!describe && !haveSameTypes(columns, portal.columns)) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("cached plan must not change result type");
            }
            portal.send(out, limit);
        } finally {
            running = null;
        }
    }

    /** Null stands for no columns. */
    private static boolean haveSameTypes(List<Column> first, List<Column> second) {
        int count = first == null ? 0 : first.size();
        boolean same = count == (second == null ? 0 : second.size());
        for (int i = 0; same && i < count; i++) {
            same = first.get(i).type().oid() == second.get(i).type().oid();
        }
        return same;
    }

    private void close(Message message) throws IOException {
        if (isStatement(message)) {
            session.prepared().remove(message.string());
        } else {
            closePortal(message.string());
        }
        out.send('3');
    }

    private Portal portal(String name) {
        if (!portals.containsKey(name)) {
            throw SqlState.INVALID_CURSOR_NAME.error("portal \"" + name + "\" does not exist");
        }
        return portals.get(name);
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
