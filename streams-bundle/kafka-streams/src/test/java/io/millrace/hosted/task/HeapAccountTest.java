package io.millrace.hosted.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.store.HeapBudget;
import org.junit.jupiter.api.Test;

class HeapAccountTest {

    @Test
    void stateThatWasLargeOnDiskStartsOnDisk() {
        HeapAccount heap = new HeapAccount(new HeapBudget(100));
        heap.considerPreviousSize(40);
        assertThat(heap.hasRoom()).isTrue();
        heap.considerPreviousSize(60);
        assertThat(heap.hasRoom()).isFalse();
    }
}
