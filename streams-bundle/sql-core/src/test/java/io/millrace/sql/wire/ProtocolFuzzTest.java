package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.session.MemoryBackend;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged messages are answered or rejected, never with an internal error, and the session's memory is returned. */
@Tag(Suite.SEEDED)
public class ProtocolFuzzTest {

    private static final Map<String, String> VALUES = Map.of(
            "int4",
            "7",
            "numeric",
            "-12345.678",
            "text[]",
            "{a,NULL}",
            "timestamptz",
            "2024-01-01 10:00Z",
            "interval",
            "1 mon 2 s",
            "jsonb",
            "{\"a\": [1]}",
            "date",
            "2024-02-29",
            "time",
            "10:00",
            "uuid",
            "a0eebc999c0b4ef8bb6d6bb9bd380a11",
            "float8[]",
            "{1.5}");

    @Test
    void mutatedConversationsAreAnsweredOrRejected() throws IOException {
        Random random = new Random(Seed.get());
        List<String> types = VALUES.keySet().stream().sorted().toList();
        for (int i = 0; i < Seed.count(500); i++) {
            byte[] bytes =
                    conversation(SqlType.parse(types.get(i % types.size())), VALUES.get(types.get(i % types.size())));
            if (i < types.size()) {
                assertThat(answer(bytes)).contains("SELECT 1").doesNotContain("ERROR");
            }
            for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(4) - 1);
            }
            fuzzerTestOneInput(bytes);
        }
    }

    /** The entry point for Jazzer. */
    public static void fuzzerTestOneInput(byte[] bytes) throws IOException {
        assertThat(answer(bytes)).as(HexFormat.of().formatHex(bytes)).doesNotContain(SqlState.INTERNAL_ERROR.code());
    }

    private static byte[] conversation(SqlType type, String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MessageWriter out = new MessageWriter(bytes);
        out.string("s").string("table t limit 0").int16(0).send('P');
        out.string("").string("select $1").int16(1).int32(type.oid()).send('P');
        byte[] value = BinaryFormat.encode(type, TextFormat.parse(type, text, ZoneOffset.UTC));
        out.string("p").string("").int16(1).int16(1).int16(1).int32(value.length);
        for (byte b : value) {
            out.letter((char) b);
        }
        out.int16(1).int16(value.length % 2).send('B');
        out.letter('P').string("p").send('D');
        out.string("p").int32(2).send('E');
        out.letter('S').string("s").send('C');
        out.send('S');
        out.string("begin").send('Q');
        out.flush();
        return bytes.toByteArray();
    }

    private static String answer(byte[] bytes) throws IOException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        MemoryPool pool = new MemoryPool(1 << 26);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        try (Session session = new Session(new MemoryBackend(), new Caller(null, ""), new SqlLimits(1, 1000, pool));
                QueryProtocol protocol = new QueryProtocol(session, new MessageWriter(answer))) {
            session.execute("create table t (a int)");
            for (Message message = Message.read(in, 1000); message != null; message = Message.read(in, 1000)) {
                protocol.handle(message);
            }
        } catch (SqlException | EOFException e) {
            // The connection would end here.
        }
        assertThat(pool.used()).isZero();
        return answer.toString(UTF_8);
    }
}
