package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.session.MemoryBackend;
import io.millrace.sql.session.Sessions;
import io.millrace.sql.session.SqlLimits;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sequences of messages that JDBC does not send. The expected answers are PostgreSQL's. */
class QueryProtocolTest {

    private static final String SYNC = "S";
    private static final String BIND_UNNAMED = "B" + "\0".repeat(8);
    private static final String EXECUTE_UNNAMED = "E" + "\0".repeat(5);

    private SqlServer server;
    private Socket socket;

    @BeforeEach
    void connect() throws IOException {
        MemoryBackend backend = new MemoryBackend();
        server = SqlServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Authenticator.NONE,
                new Sessions(_ -> backend, SqlLimits.DEFAULT));
        socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        writeBody("\0\3\0\0user\0ann\0options\0-c application_name=a\\ b\0lock_timeout\0" + "1s\0\0");
        assertThat(send()).isEqualTo("R K");
    }

    @AfterEach
    void stop() throws IOException {
        try (SqlServer _ = server) {
            socket.close();
        }
    }

    private void writeBody(String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(4 + body.length)
                        .putInt(4 + body.length)
                        .put(body)
                        .array());
    }

    /** Returns the types of the answers up to ReadyForQuery, with the SQLSTATE for an error and the value for a row. */
    private String send(String... messages) throws IOException {
        for (String message : messages) {
            socket.getOutputStream().write(message.charAt(0));
            writeBody(message.substring(1));
        }
        DataInputStream in = new DataInputStream(socket.getInputStream());
        StringJoiner answers = new StringJoiner(" ");
        while (true) {
            char type = (char) in.readByte();
            String body = new String(in.readNBytes(in.readInt() - 4), UTF_8);
            switch (type) {
                case 'Z' -> {
                    return answers.toString();
                }
                case 'S' -> {}
                case 'E' -> answers.add(body.replaceAll("(?s).*\0C(\\w{5})\0.*", "$1"));
                case 'D' -> answers.add("[" + body.substring(6) + "]");
                default -> answers.add(String.valueOf(type));
            }
        }
    }

    private String query(String sql) throws IOException {
        return send("Q" + sql + "\0");
    }

    private static String parse(String name, String sql) {
        return "P" + name + "\0" + sql + "\0\0\0";
    }

    private static String bind(String portal, String statement) {
        return "B" + portal + "\0" + statement + "\0".repeat(7);
    }

    private static String fetchOne(String portal) {
        return "E" + portal + "\0\0\0\0\1";
    }

    @Test
    void theStartupMessageSetsSettings() throws IOException {
        assertThat(query("show application_name; show lock_timeout; show in_hot_standby; show transaction_read_only"))
                .isEqualTo("T [a b] C T [1s] C T [off] C T [off] C");
    }

    @Test
    void messagesOfCopyAreIgnoredOutsideIt() throws IOException {
        assertThat(send("c", "fx\0", "dx", "Qselect 1\0")).isEqualTo("T [1] C");
    }

    @Test
    void aSimpleQueryDropsTheUnnamedStatement() throws IOException {
        send(parse("", "select 1"), SYNC);
        query("select 2");
        assertThat(send(BIND_UNNAMED, EXECUTE_UNNAMED, SYNC)).isEqualTo("26000");
    }

    @Test
    void anUnnamedQueryIsDescribedWithTheColumnsThatItReturns() throws IOException {
        query("create table t (v int); insert into t values (1)");
        send(parse("", "table t"), parse("named", "table t"), SYNC);
        send(
                parse("drop", "drop table t"),
                bind("", "drop"),
                EXECUTE_UNNAMED,
                parse("create", "create table t (v text)"),
                bind("", "create"),
                EXECUTE_UNNAMED,
                parse("insert", "insert into t values ('a')"),
                bind("", "insert"),
                EXECUTE_UNNAMED,
                SYNC);
        assertThat(send(BIND_UNNAMED, "DP\0", EXECUTE_UNNAMED, SYNC)).isEqualTo("2 T [a] C");
        assertThat(send(BIND_UNNAMED, "DP\0", SYNC)).isEqualTo("2 T");
        assertThat(send(BIND_UNNAMED, EXECUTE_UNNAMED, SYNC)).endsWith("0A000");
        assertThat(send(bind("", "named"), "DP\0", EXECUTE_UNNAMED, SYNC)).endsWith("0A000");
    }

    @Test
    void aPortalEndsWithItsBlock() throws IOException {
        query("begin");
        assertThat(send(parse("", "select generate_series(1, 3)"), bind("p", ""), fetchOne("p"), SYNC))
                .isEqualTo("1 2 [1] s");
        assertThat(send(fetchOne("p"), SYNC)).isEqualTo("[2] s");
        query("commit; begin");
        assertThat(send(fetchOne("p"), SYNC)).isEqualTo("34000");
    }

    @Test
    void aFailedBlockBindsNothing() throws IOException {
        send(parse("one", "select 1"), SYNC);
        query("begin; select 1 / 0");
        assertThat(send(bind("", "one"), SYNC)).isEqualTo("25P02");
    }

    @Test
    void theFinishedPortalOfAChangeCannotRunAgain() throws IOException {
        query("create table t (n int)");
        assertThat(send(parse("", "insert into t values (1)"), BIND_UNNAMED, EXECUTE_UNNAMED, EXECUTE_UNNAMED, SYNC))
                .isEqualTo("1 2 C 55000");
    }
}
