package io.millrace.api.capture;

/** Resolves variables such as <code>${env:NAME}</code> as in a connector's settings. An OSGi service. Thread-safe. */
public interface ConnectorVariables {

    /** Call it only for those who may configure connectors. Throws Kafka's {@code ConfigException} for an unknown variable. */
    String resolve(String value);
}
