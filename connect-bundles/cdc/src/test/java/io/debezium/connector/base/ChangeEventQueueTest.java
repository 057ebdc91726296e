package io.debezium.connector.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.debezium.pipeline.Sizeable;
import io.debezium.util.LoggingContext;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The poll interval is ten minutes, so a missed wake-up fails the test with a timeout. */
@Timeout(30)
@Tag(Suite.SEEDED)
class ChangeEventQueueTest {

    private record Event(int producer, int number) implements Sizeable {
        @Override
        public long objectSize() {
            return 100;
        }
    }

    private static ChangeEventQueue.Builder<Event> queue() {
        return new ChangeEventQueue.Builder<Event>()
                .pollInterval(Duration.ofMinutes(10))
                .maxBatchSize(100)
                .maxQueueSize(200)
                .loggingContextSupplier(() -> LoggingContext.forConnector("test", "test", "test"));
    }

    @Test
    void aSingleEventIsDeliveredImmediately() throws Exception {
        ChangeEventQueue<Event> queue = queue().build();
        for (int i = 0; i < 10; i++) {
            queue.enqueue(new Event(0, i));
            assertThat(queue.poll()).containsExactly(new Event(0, i));
        }
    }

    @Test
    void aBlockedPollIsWokenByAnEventAndByAFailure() throws Exception {
        ChangeEventQueue<Event> queue = queue().build();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<Event>> event = threads.submit(queue::poll);
            queue.enqueue(new Event(0, 1));
            assertThat(event.get()).hasSize(1);
            Future<List<Event>> failed = threads.submit(queue::poll);
            queue.producerException(new IllegalStateException("the server is gone"));
            assertThatThrownBy(failed::get).hasMessageContaining("the server is gone");
        }
    }

    @Test
    void everyEventIsDeliveredOnceInProducerOrderForAnyQueueSize() throws Exception {
        long seed = Seed.get();
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            int producers = 1 + random.nextInt(3);
            int each = 1 + random.nextInt(3_000);
            ChangeEventQueue<Event> queue = queue().maxBatchSize(1 + random.nextInt(50))
                    .maxQueueSize(1 + random.nextInt(100))
                    .maxQueueSizeInBytes(random.nextInt(3) * 700L)
                    .build();
            List<List<Integer>> polled = IntStream.range(0, producers)
                    .<List<Integer>>mapToObj(_ -> new ArrayList<>())
                    .toList();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Callable<Void>> writing = IntStream.range(0, producers)
                        .<Callable<Void>>mapToObj(producer -> () -> {
                            for (int i = 0; i < each; i++) {
                                queue.enqueue(new Event(producer, i));
                            }
                            return null;
                        })
                        .toList();
                writing.forEach(threads::submit);
                for (int left = producers * each; left > 0; ) {
                    List<Event> events = queue.poll();
                    events.forEach(event -> polled.get(event.producer()).add(event.number()));
                    left -= events.size();
                }
            }
            assertThat(polled)
                    .as("seed %d, round %d", seed, round)
                    .allMatch(numbers ->
                            numbers.equals(IntStream.range(0, each).boxed().toList()));
            assertThat(queue.remainingCapacity()).isEqualTo(queue.totalCapacity());
            assertThat(queue.currentQueueSizeInBytes()).isZero();
        }
    }

    @Test
    void theLastEventCanBeChangedWhileItIsBuffered() throws Exception {
        ChangeEventQueue<Event> queue = queue().buffering().build();
        queue.enqueue(new Event(0, 1));
        queue.enqueue(new Event(0, 2));
        assertThat(queue.poll()).containsExactly(new Event(0, 1));
        queue.flushBuffer(last -> new Event(9, last.number()));
        assertThat(queue.poll()).containsExactly(new Event(9, 2));
    }
}
