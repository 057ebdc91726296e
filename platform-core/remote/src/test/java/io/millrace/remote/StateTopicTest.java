package io.millrace.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StateTopicTest {

    @Test
    void aTopicIsLostOnlyIfThisNodeHasUsedIt() {
        assertThat(StateTopic.missing("configs").loss(null)).isEmpty();
        assertThat(StateTopic.missing("configs").loss("a")).get().asString().contains("configs has been deleted");
        assertThat(StateTopic.missing("configs").loss(StateTopic.NO_ID)).isPresent();
    }

    @Test
    void aChangedIdMeansARecreatedTopicUnlessTheClusterHadNoIds() {
        StateTopic topic = new StateTopic("configs", "b", "compact");
        assertThat(topic.loss("a")).get().asString().contains("created again");
        assertThat(topic.loss("b")).isEmpty();
        assertThat(topic.loss(StateTopic.NO_ID)).isEmpty();
    }

    @Test
    void anyRetentionIsARisk() {
        assertThat(new StateTopic("configs", "a", "compact,delete").risk()).isPresent();
        assertThat(new StateTopic("configs", "a", "compact").risk()).isEmpty();
    }
}
