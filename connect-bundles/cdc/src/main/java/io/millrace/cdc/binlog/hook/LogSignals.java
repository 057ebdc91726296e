package io.millrace.cdc.binlog.hook;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.BinaryLogClient.AbstractLifecycleListener;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.binlog.BinlogStreamingChangeEventSource;
import io.debezium.connector.common.BaseSourceTask;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.SignalRecord;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Partition;
import io.debezium.spi.schema.DataCollectionId;
import io.millrace.cdc.binlog.CaptureLink;
import io.millrace.cdc.stream.StreamSignals;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceTask;

/**
 * Installs {@link LogFilter}, which processes {@link StreamSignals} on the binlog thread between two events. It is
 * loaded into Debezium's plugin by {@code HookClassLoader}. It is an action provider because Debezium asks for actions
 * after it has created the streaming source and before streaming starts.
 */
public final class LogSignals implements SignalActionProvider {

    /** Debezium before 3.4 does not expose its streaming source. */
    private static final boolean EXPOSES_STREAMING_SOURCE = Stream.of(ChangeEventSourceCoordinator.class.getMethods())
            .anyMatch(method -> method.getName().equals("getStreamingSource"));

    /** Callable from any thread. {@code DebeziumPlugin} finds this method by name. */
    public static void send(SourceTask task, String id, String type, String data) {
        StreamSignals signals = StreamSignals.of((BaseSourceTask<?, ?>) task);
        if (!EXPOSES_STREAMING_SOURCE) {
            signals.useSignalThread();
        }
        signals.send(new SignalRecord(id, type, data, Map.of()));
    }

    @Override
    public <P extends Partition> Map<String, SignalAction<P>> createActions(
            EventDispatcher<P, ? extends DataCollectionId> dispatcher,
            ChangeEventSourceCoordinator<P, ?> coordinator,
            CommonConnectorConfig config) {
        if (EXPOSES_STREAMING_SOURCE
                && coordinator.getStreamingSource().orElse(null)
                        instanceof BinlogStreamingChangeEventSource<?, ?> source) {
            BinaryLogClient client = source.getBinaryLogClient();
            // An idle server sends a heartbeat at this interval, so signals and incremental snapshots need not wait.
            long intervalMs = Math.max(1, config.getSignalPollInterval().toMillis());
            client.setHeartbeatInterval(
                    client.getHeartbeatInterval() > 0
                            ? Math.min(intervalMs, client.getHeartbeatInterval())
                            : intervalMs);
            LogFilter filter = new LogFilter(dispatcher, coordinator, source, config);
            client.registerLifecycleListener(new AbstractLifecycleListener() {
                @Override
                public void onConnect(BinaryLogClient connected) {
                    filter.replaceListeners(connected);
                }
            });
        } else if (!EXPOSES_STREAMING_SOURCE) {
            CaptureLink.of(config.getConfig().getString("name", "capture"))
                    .warnings()
                    .add("Debezium's plugin is older than 3.4, so XA rollbacks, system-versioned tables and rows"
                            + " that ALTER TABLE changes are not handled; update it");
        }
        return Map.of();
    }
}
