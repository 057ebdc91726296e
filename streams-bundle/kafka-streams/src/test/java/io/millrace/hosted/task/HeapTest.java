package io.millrace.hosted.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.store.HeapRoom;
import org.junit.jupiter.api.Test;

class HeapTest {

    @Test
    void stateThatWasOnDiskBecauseOfItsSizeBeginsThere() {
        Heap heap = new Heap(new HeapRoom(100));
        heap.expect(40);
        assertThat(heap.hasRoom()).isTrue();
        heap.expect(60);
        assertThat(heap.hasRoom()).isFalse();
    }
}
