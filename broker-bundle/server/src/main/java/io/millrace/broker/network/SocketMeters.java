package io.millrace.broker.network;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.metrics.KafkaName;
import java.util.List;
import java.util.function.ToLongFunction;

/** Kafka's socket server: connections and the memory of requests. */
public final class SocketMeters {

    private static final String ALL = "kafka.server:type=socket-server-metrics";
    private static final String OF_LISTENER = ALL + ",listener={listener}";
    private static final String OF_PROCESSOR = OF_LISTENER + ",networkProcessor={networkProcessor}";

    private static final Meter CONNECTIONS = Meter.gauge("kafka_server_socket_server_metrics_connection_count", "Connections.")
            .as(OF_PROCESSOR + "#connection-count");
    private static final Meter CREATIONS = Meter.counter("kafka_server_socket_server_metrics_connection_creation_total", "Connections accepted.")
            .as(OF_PROCESSOR + "#connection-creation-*");
    private static final Meter CLOSES = Meter.counter("kafka_server_socket_server_metrics_connection_close_total", "Connections closed.")
            .as(OF_PROCESSOR + "#connection-close-*");
    private static final Meter ACCEPTS = Meter.counter("kafka_server_socket_server_metrics_connection_accept_total", "Connections accepted.")
            .as(OF_LISTENER + "#connection-accept-*");
    private static final Meter AUTHENTICATED = Meter.counter("kafka_server_socket_server_metrics_successful_authentication_total", "Successful authentications.")
            .as(OF_PROCESSOR + "#successful-authentication-*");
    private static final Meter NOT_AUTHENTICATED = Meter.counter("kafka_server_socket_server_metrics_failed_authentication_total",
            "Failed authentications.").as(OF_PROCESSOR + "#failed-authentication-*");
    private static final Meter NODE_ACCEPTS = Meter.counter("kafka_server_socket_server_metrics_broker_connection_accept_total", "Connections accepted.")
            .as(ALL + "#broker-connection-accept-*");
    private static final Meter BLOCKED = Meter.counter("kafka_network_acceptor_blocked_nanoseconds_total", "Time during which connection limits blocked the acceptor.")
            .as("kafka.network:type=Acceptor,name=AcceptorBlockedPercent,listener={listener}");
    private static final Meter DELAYED = Meter.gauge("kafka_server_socket_server_metrics_connection_accept_throttle_time",
            "Recent average delay in milliseconds of connections throttled by max.connection.creation.rate.")
            .as(OF_LISTENER + "#connection-accept-throttle-time");
    private static final Meter ADDRESS_DELAYED = Meter.gauge("kafka_server_socket_server_metrics_ip_connection_accept_throttle_time",
            "Recent delay in milliseconds before connections were closed because of their address's connection_creation_rate.")
            .as(OF_LISTENER + "#ip-connection-accept-throttle-time");
    private static final Meter REFUSED = Meter.counter("millrace_connections_refused_total", "Connections rejected because of per-address limits.");
    private static final Meter EXPIRED = Meter.counter("millrace_connections_expired_total", "Connections closed because their clients were inactive.");
    private static final Meter IN_FLIGHT = Meter.gauge("millrace_requests_in_flight", "Requests read but not answered.");
    private static final Meter DEPLETED = Meter.counter("kafka_server_socket_server_metrics_memory_pool_depleted_nanoseconds_total",
            "Time that requests waited for memory.").as(ALL + "#MemoryPoolDepletedTimeTotal");
    private static final Meter DEPLETED_PERCENT = Meter.gauge("kafka_server_socket_server_metrics_memory_pool_depleted_percent",
            "Recent share of time in which requests waited for memory.").as(ALL + "#MemoryPoolAvgDepletedPercent");
    private static final Meter RESPONSES = Meter.gauge("millrace_response_memory_bytes", "Memory used by responses that are not sent yet.");

    private final List<Listener> listeners;
    private final NetworkMemory memory;
    private final RecentShare depleted = new RecentShare();

    /** @param listeners which share their memory */
    public SocketMeters(List<Listener> listeners) {
        this.listeners = List.copyOf(listeners);
        this.memory = listeners.getFirst().memory();
    }

    public void tell(Meters meters) {
        for (int i = 0; i < listeners.size(); i++) {
            tell(meters, listeners.get(i), Integer.toString(i));
        }
        meters.counter(NODE_ACCEPTS, Tags.NONE, () -> sum(listener -> listener.accepting().accepted()));
        meters.counter(REFUSED, Tags.NONE, () -> sum(listener -> listener.accepting().refused()));
        meters.counter(EXPIRED, Tags.of("reason", "idle"), () -> sum(listener -> listener.idle().idle()));
        meters.counter(EXPIRED, Tags.of("reason", "request half sent"), () -> sum(listener -> listener.idle().halfSent()));
        meters.counter(EXPIRED, Tags.of("reason", "response unread"), () -> sum(listener -> listener.idle().unread()));
        meters.gauge(IN_FLIGHT, Tags.NONE, () -> sum(Listener::inFlight));
        meters.gauge(KafkaName.gauge("network", "SocketServer", "MemoryPoolAvailable", "Memory left for requests."), Tags.NONE, memory::availableBytes);
        meters.gauge(KafkaName.gauge("network", "SocketServer", "MemoryPoolUsed", "Memory of requests that are read and not answered."), Tags.NONE,
                memory::usedBytes);
        meters.counter(DEPLETED, Tags.NONE, memory::depletedNanos);
        meters.gauge(DEPLETED_PERCENT, Tags.NONE, () -> depleted.of(memory.depletedNanos(), System.nanoTime()));
        meters.gauge(RESPONSES, Tags.NONE, memory::responseBytes);
    }

    private static void tell(Meters meters, Listener listener, String number) {
        Tags name = Tags.of("listener", listener.endpoint().listener());
        Tags processor = name.and("networkProcessor", number);
        AcceptCounts accepting = listener.accepting();
        meters.gauge(CONNECTIONS, processor, listener::connections);
        meters.counter(CREATIONS, processor, accepting::accepted);
        meters.counter(CLOSES, processor, listener::closed);
        meters.counter(AUTHENTICATED, processor, listener::admitted);
        meters.counter(NOT_AUTHENTICATED, processor, listener::turnedAway);
        meters.counter(ACCEPTS, name, accepting::accepted);
        meters.counter(BLOCKED, name, accepting::blockedNanos);
        meters.gauge(DELAYED, name, () -> accepting.delays().recent(System.nanoTime()).mean());
        meters.gauge(ADDRESS_DELAYED, name, () -> accepting.addressDelays().recent(System.nanoTime()).mean());
    }

    private long sum(ToLongFunction<Listener> count) {
        return listeners.stream().mapToLong(count).sum();
    }
}
