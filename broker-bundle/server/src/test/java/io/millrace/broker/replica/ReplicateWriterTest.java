package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicateWriterTest {

    private final BlockingQueue<ByteBuffer> received = new LinkedBlockingQueue<>();
    private PeerServer server;
    private PeerStream stream;
    private FileRecords segment;

    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        segment = FileRecords.open(directory.resolve("segment.log").toFile());
        server = PeerServer.bind(new InetSocketAddress("127.0.0.1", 0));
        server.accept(
                new PeerServer.Host() {
                    @Override
                    public void check(Hello hello) {
                        // Accept every connection.
                    }

                    @Override
                    public void serve(Hello hello, PeerStream follower) throws IOException {
                        while (true) {
                            received.add(follower.read());
                        }
                    }
                },
                PeerAuthenticator.NONE);
        stream = PeerServer.connect(
                server.address(), new Hello(Hello.Purpose.REPLICATION, "", 2, -1), PeerAuthenticator.NONE);
    }

    @AfterEach
    void close() throws IOException {
        stream.close();
        server.close();
        segment.close();
    }

    private static MemoryRecords batch(int bytes, char content) {
        byte[] value = new byte[bytes];
        Arrays.fill(value, (byte) content);
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value));
    }

    private Records append(MemoryRecords batch) throws IOException {
        int position = segment.sizeInBytes();
        return segment.slice(position, segment.append(batch));
    }

    private static ReplicateRequest request(Records first, Records second) {
        FetchResult result = new FetchResult(0, 0, 0, null);
        FetchPosition position = new FetchPosition(0, 0, -1);
        return new ReplicateRequest(
                7,
                List.of(
                        new ReplicateRequest.Part(
                                new PartitionId(new Uuid(1, 1), 0), position, result, first.sizeInBytes()),
                        new ReplicateRequest.Part(
                                new PartitionId(new Uuid(1, 1), 1), position, result, second.sizeInBytes())));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, ReplicateWriter.MAX_COPIED_BYTES})
    void theFollowerReceivesExactlyTheRecordsOfEachPart(int bytes) throws Exception {
        append(batch(30, 'x'));
        MemoryRecords first = batch(bytes, 'a');
        Records stored = append(first);
        append(batch(30, 'y'));
        MemoryRecords second = batch(20, 'b');
        ReplicateRequest request = request(first, second);
        ReplicateWriter writer = new ReplicateWriter(stream);

        for (int repeat = 0; repeat < 2; repeat++) {
            writer.write(request, List.of(stored, second), first.sizeInBytes() + second.sizeInBytes());

            ByteBuffer frame = received.take();
            assertThat(ReplicateRequest.read(frame)).isEqualTo(request);
            assertThat(frame.slice(frame.position(), first.sizeInBytes())).isEqualTo(first.buffer());
            assertThat(frame.position(frame.position() + first.sizeInBytes())).isEqualTo(second.buffer());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, ReplicateWriter.MAX_COPIED_BYTES})
    void aSegmentThatWasTruncatedMeanwhileFailsTheWrite(int bytes) throws Exception {
        Records first = append(batch(20, 'a'));
        Records second = append(batch(bytes, 'b'));
        segment.truncateTo(first.sizeInBytes());

        assertThatThrownBy(() -> new ReplicateWriter(stream)
                        .write(
                                request(first, second),
                                List.of(first, second),
                                first.sizeInBytes() + second.sizeInBytes()))
                .hasMessageContaining("truncated");
    }
}
