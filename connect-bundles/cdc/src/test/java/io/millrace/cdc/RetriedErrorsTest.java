package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresErrorHandler;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.util.LoggingContext;
import java.sql.SQLException;
import java.util.Map;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetriedErrorsTest {

    /** A wrong password, a role that may not log in, an invalidated slot and a lost connection. */
    @ParameterizedTest
    @ValueSource(strings = {"28P01", "28000", "55000", "08006"})
    void anErrorOfTheServerIsRetried(String sqlState) {
        ChangeEventQueue<DataChangeEvent> queue = new ChangeEventQueue.Builder<DataChangeEvent>()
                .maxQueueSize(1)
                .maxBatchSize(1)
                .loggingContextSupplier(() -> LoggingContext.forConnector("postgres", "shop", "test"))
                .build();
        PostgresConnectorConfig config =
                new PostgresConnectorConfig(Configuration.from(Map.of("topic.prefix", "shop")));

        new PostgresErrorHandler(config, queue, null).setProducerThrowable(new SQLException("failed", sqlState));

        assertThatThrownBy(queue::poll).isInstanceOf(RetriableException.class);
    }
}
