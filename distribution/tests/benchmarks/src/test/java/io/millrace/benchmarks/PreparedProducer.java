package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Pause;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Sends one leader what Kafka's producer sends when it has a backlog: idempotent {@code acks=all} requests with one
 * full batch per partition, five in flight. The request is encoded once, and only its sequence numbers and CRCs
 * change, so nearly all CPU time is left to the broker.
 */
final class PreparedProducer implements AutoCloseable {

    private static final int IN_FLIGHT = 5;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final short PRODUCE_VERSION = 13;
    private static final short INIT_VERSION = 5;
    private static final RequestHeader PRODUCE = new RequestHeader(ApiKeys.PRODUCE, PRODUCE_VERSION, "prepared", 0);

    // Positions in a record batch.
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int BASE_SEQUENCE = 53;

    private final SocketChannel channel;
    private final ByteBuffer responses = ByteBuffer.allocateDirect(64 * 1024).limit(0);
    private final CRC32C crc = new CRC32C();

    PreparedProducer(Node leader) throws IOException {
        channel = SocketChannel.open(new InetSocketAddress(leader.host(), leader.port()));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** Writes to empty partitions until stopped, and reports the number of records of each acknowledged request. */
    void run(
            Uuid topic,
            List<Integer> partitions,
            byte[] value,
            int batchBytes,
            BooleanSupplier stopped,
            LongConsumer acknowledged)
            throws IOException {
        SimpleRecord[] records = fullBatch(value, batchBytes);
        MemoryRecords batch =
                MemoryRecords.withIdempotentRecords(Compression.NONE, producerId(), (short) 0, 0, records);
        ByteBuffer frame = frame(request(topic, partitions, batch), PRODUCE);
        List<ByteBuffer> batches = batchesIn(frame);
        // A new partition's leader may not be ready, and a later batch must not overtake the first.
        exchange(frame, PRODUCE);
        long sent = 1;
        for (long received = 1; received < sent || !stopped.getAsBoolean(); received++) {
            for (; sent - received < IN_FLIGHT && (sent == received || !stopped.getAsBoolean()); sent++) {
                setSequence(batches, Math.toIntExact(sent * records.length));
                send(frame);
            }
            checkAppended((ProduceResponse) receive(PRODUCE), partitions.size(), received * records.length);
            acknowledged.accept((long) records.length * partitions.size());
        }
    }

    static SimpleRecord[] fullBatch(byte[] value, int batchBytes) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), value);
        List<SimpleRecord> records = new ArrayList<>();
        do {
            records.add(record);
        } while (DefaultRecordBatch.sizeInBytes(records) <= batchBytes);
        records.removeLast();
        return records.toArray(SimpleRecord[]::new);
    }

    private long producerId() throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.INIT_PRODUCER_ID, INIT_VERSION, "prepared", 0);
        InitProducerIdRequestData data =
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MILLIS);
        ByteBuffer frame = frame(new InitProducerIdRequest.Builder(data).build(INIT_VERSION), header);
        return ((InitProducerIdResponse) exchange(frame, header)).data().producerId();
    }

    private static ProduceRequest request(Uuid topic, List<Integer> partitions, MemoryRecords batch) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MILLIS);
        data.topicData()
                .add(new TopicProduceData()
                        .setTopicId(topic)
                        .setPartitionData(partitions.stream()
                                .map(index -> new PartitionProduceData()
                                        .setIndex(index)
                                        .setRecords(batch))
                                .toList()));
        return new ProduceRequest(data, PRODUCE_VERSION);
    }

    private static ByteBuffer frame(AbstractRequest request, RequestHeader header) {
        ByteBuffer bytes = request.serializeWithHeader(header);
        return ByteBuffer.allocateDirect(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes);
    }

    /** Returns views of the frame's batches. */
    private static List<ByteBuffer> batchesIn(ByteBuffer frame) {
        ByteBuffer request = frame.duplicate().position(Integer.BYTES);
        RequestHeader.parse(request);
        return new ProduceRequestData(new ByteBufferAccessor(request), PRODUCE_VERSION)
                .topicData().stream()
                        .flatMap(topic -> topic.partitionData().stream())
                        .map(partition ->
                                ((MemoryRecords) partition.records()).buffer().slice())
                        .toList();
    }

    private void setSequence(List<ByteBuffer> batches, int sequence) {
        // The batches are equal, so they have the same CRC.
        ByteBuffer first = batches.getFirst().putInt(BASE_SEQUENCE, sequence);
        crc.reset();
        crc.update(first.duplicate().position(ATTRIBUTES));
        for (ByteBuffer batch : batches) {
            batch.putInt(BASE_SEQUENCE, sequence).putInt(CRC, (int) crc.getValue());
        }
    }

    /** A broker that took a batch for a duplicate would acknowledge it without writing it. */
    private static void checkAppended(ProduceResponse response, int partitions, long offset) {
        int appended = 0;
        for (var topic : response.data().responses()) {
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() == Errors.NONE.code() && partition.baseOffset() == offset) {
                    appended++;
                }
            }
        }
        if (appended != partitions) {
            throw new AssertionError("expected " + partitions + " batches at offset " + offset + ": " + response);
        }
    }

    /** Repeats the request while it fails with retriable errors. */
    private AbstractResponse exchange(ByteBuffer frame, RequestHeader header) throws IOException {
        for (long start = System.nanoTime(); ; Pause.aMoment()) {
            send(frame);
            AbstractResponse response = receive(header);
            List<Errors> errors = response.errorCounts().keySet().stream()
                    .filter(error -> error != Errors.NONE)
                    .toList();
            if (errors.isEmpty()) {
                return response;
            }
            assertThat(errors).allMatch(error -> error.exception() instanceof RetriableException);
            assertThat((System.nanoTime() - start) / 1_000_000)
                    .as("milliseconds of retries after %s", errors)
                    .isLessThan(TIMEOUT_MILLIS);
        }
    }

    private void send(ByteBuffer frame) throws IOException {
        for (frame.clear(); frame.hasRemaining(); ) {
            channel.write(frame);
        }
    }

    private AbstractResponse receive(RequestHeader header) throws IOException {
        fill(Integer.BYTES);
        int size = responses.getInt();
        fill(size);
        ByteBuffer response = responses.slice(responses.position(), size);
        responses.position(responses.position() + size);
        return AbstractResponse.parseResponse(response, header);
    }

    private void fill(int bytes) throws IOException {
        while (responses.remaining() < bytes) {
            if (channel.read(responses.compact()) <= 0) {
                throw new EOFException("no complete response of " + bytes + " bytes from " + channel);
            }
            responses.flip();
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
