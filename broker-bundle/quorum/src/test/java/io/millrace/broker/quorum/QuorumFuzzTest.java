package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fuzz.Fuzzing;
import io.millrace.broker.fuzz.Input;
import io.millrace.broker.quorum.MessageCodec.Packet;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A damaged log is either read correctly up to some record, or rejected with an error that names the file. Malformed
 * messages are rejected, and valid ones survive a round trip.
 */
public class QuorumFuzzTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final int RECORDS = 12;
    private static Path directory;
    private static byte[] intact;
    private static int lastRecord;

    @Test
    void knownLogsAndMessagesAreReadOrRejected() throws Exception {
        Fuzzing.replay(QuorumFuzzTest.class, QuorumFuzzTest::fuzzerTestOneInput);
    }

    @Test
    @Tag(Suite.SEARCH)
    void newLogsAndMessagesAreReadOrRejected() throws Exception {
        Random random = new Random(1);
        Fuzzing.search(
                QuorumFuzzTest.class,
                Stream.concat(
                        messages().stream().map(QuorumFuzzTest::asInput),
                        Stream.generate(() -> {
                                    byte[] input = new byte[2 + random.nextInt(30)];
                                    random.nextBytes(input);
                                    input[0] = 1;
                                    return input;
                                })
                                .limit(50)));
    }

    private static List<Message> messages() {
        EntryBatch batch = new EntryBatch(
                4,
                2,
                List.of(
                        Entry.noOp(3),
                        new Entry(3, Entry.Kind.DATA, new byte[3]),
                        Entry.of(3, new Members(List.of(SELF)))));
        return List.of(
                new Message.VoteRequest(1, Message.Election.PRE_VOTE, 2, 3, Message.CandidateLog.TRUSTED, 4),
                new Message.VoteResponse(1, Message.Election.VOTE, true, false),
                new Message.AppendEntriesRequest(1, 2, batch, 3, new Message.AckState(4, 5, 6, Map.of(SELF.id(), 7L))),
                new Message.MissingEntries(1, batch),
                new Message.DemoteVoter(1),
                new Message.AppendEntriesResponse(1, 2, true, 3, 4, 5),
                new Message.InstallSnapshotRequest(1, 2, 3, 4, new Members(List.of(SELF)), 5, 0, new byte[5]),
                new Message.InstallSnapshotResponse(1, 2, 3, 4),
                new Message.TimeoutNow(1),
                new Message.Propose(new byte[20]),
                new Message.AddMember(SELF),
                new Message.RemoveMember(1));
    }

    private static byte[] asInput(Message message) {
        byte[] frame = MessageCodec.encode(new Packet(SELF.id(), SELF, message));
        byte[] input = Arrays.copyOfRange(frame, Frame.HEADER_SIZE - 1, frame.length);
        input[0] = 0;
        return input;
    }

    private static void prepare() throws IOException {
        if (directory == null) {
            directory = Fuzzing.folder().resolve("quorum");
            try (Store store = Store.create(
                    directory, SELF, new Snapshot(1, 1, new Members(List.of(SELF)), new byte[0]), FileChannel::open)) {
                for (int record = 0; record < RECORDS; record++) {
                    lastRecord = (int) Files.size(directory.resolve("log"));
                    store.write(
                            new Effects(null, null, new EntryBatch(1 + record, 1, List.of(entry(record))), List.of()));
                }
            }
            intact = Files.readAllBytes(directory.resolve("log"));
        }
    }

    private static Entry entry(int number) {
        return new Entry(1, Entry.Kind.DATA, new byte[] {(byte) number, 1, 2, 3});
    }

    public static void fuzzerTestOneInput(byte[] bytes) throws IOException {
        prepare();
        Input input = new Input(bytes);
        if (input.next() % 2 == 0) {
            message(input.rest());
            return;
        }
        Path file = directory.resolve("log");
        byte[] damaged = damage(intact.clone(), input);
        Files.write(file, damaged);
        RaftLog log;
        try (Store store = Store.open(directory, SELF, false, FileChannel::open)) {
            log = store.log(new Rules());
        } catch (IOException e) {
            assertThat(e.getMessage()).contains(file.toString());
            assertThat(Files.readAllBytes(file))
                    .as("a rejected file is not modified")
                    .isEqualTo(damaged);
            return;
        }
        List<Byte> found = new ArrayList<>();
        for (long index = 2; index <= log.lastIndex(); index++) {
            found.add(log.entry(index).bytes()[0]);
            assertThat(log.entry(index).bytes())
                    .isEqualTo(entry((int) index - 2).bytes());
        }
        int common = Arrays.mismatch(damaged, intact);
        if (common < 0 || common >= lastRecord) {
            assertThat(found.size()).as("only the last record is damaged").isGreaterThanOrEqualTo(RECORDS - 1);
        }
    }

    /** Content with a valid checksum can still come from another release. */
    private static void message(byte[] content) {
        try {
            Packet packet = MessageCodec.decode(Frame.of(content).array());
            byte[] once = MessageCodec.encode(packet);
            assertThat(MessageCodec.encode(MessageCodec.decode(once))).isEqualTo(once);
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageNotContaining("null");
        }
    }

    private static byte[] damage(byte[] content, Input input) {
        byte[] changed = content;
        for (int changes = 1 + input.below(3); changes > 0; changes--) {
            int at = input.below(Math.max(1, changed.length));
            switch (input.below(5)) {
                case 0 -> {
                    if (changed.length > 0) {
                        changed[at] ^= (byte) (1 << input.below(8));
                    }
                }
                case 1 -> changed = Arrays.copyOf(changed, at);
                case 2 -> changed = Arrays.copyOf(changed, changed.length + input.below(100));
                case 3 -> {
                    byte[] more = input.take(1 + input.below(40));
                    changed = ByteBuffer.allocate(changed.length + more.length)
                            .put(changed)
                            .put(more)
                            .array();
                }
                default -> Arrays.fill(changed, at, Math.min(changed.length, at + 1 + input.below(64)), (byte) 0);
            }
        }
        return changed;
    }
}
