package io.millrace.connect.herder;

import io.millrace.api.http.HttpError;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Calls the optional connector methods that report details and accept signals:
 * {@code public Map<String, Object> connectorDetails(Map<String, String> config)} and
 * {@code public Map<String, Object> connectorSignal(Map<String, String> config, Map<String, Object> signal)}.
 */
public final class ConnectorDetails {

    private final Herder herder;

    public ConnectorDetails(Herder herder) {
        this.herder = herder;
    }

    /** @throws HttpError if the connector class provides no details */
    public Object of(String name) throws InterruptedException {
        return call(name, "connectorDetails", "provides no details");
    }

    /** @throws HttpError if the connector class does not support signals, or rejects this one */
    public Object signal(String name, Map<?, ?> signal) throws InterruptedException {
        return call(name, "connectorSignal", "does not support signals", signal);
    }

    private Object call(String name, String method, String unsupportedMessage, Map<?, ?>... extraArguments)
            throws InterruptedException {
        HostedConnector connector = herder.connector(name);
        try {
            ConnectorHooks.Target target = ConnectorHooks.find(connector, herder.node())
                    .orElseThrow(() ->
                            new HttpError(409, "the plugin of connector " + name + " is not installed; install it"));
            Map<?, ?>[] arguments = new Map<?, ?>[extraArguments.length + 1];
            arguments[0] = target.config();
            System.arraycopy(extraArguments, 0, arguments, 1, extraArguments.length);
            return ConnectorHooks.call(
                            "call-" + name,
                            target.entry().provided(),
                            herder.node().settings().callLimit(),
                            method,
                            arguments)
                    .orElseThrow(() -> new HttpError(
                            404,
                            "connector " + name + ": its class "
                                    + target.entry().name() + " " + unsupportedMessage));
        } catch (ConfigException e) {
            throw new HttpError(400, e.getMessage());
        } catch (ConnectException e) {
            throw new HttpError(409, e.getMessage());
        }
    }
}
