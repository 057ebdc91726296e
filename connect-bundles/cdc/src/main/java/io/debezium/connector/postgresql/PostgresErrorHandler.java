package io.debezium.connector.postgresql;

import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.ErrorHandler;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;

/**
 * Retries every error of the server or the network. Replaces Debezium's class of this name: a bundle's own classes take
 * precedence over those of its embedded jars.
 *
 * <p>The original fails the task after a rejected login, which may last only while a password is rotated.
 */
public final class PostgresErrorHandler extends ErrorHandler {

    public PostgresErrorHandler(PostgresConnectorConfig config, ChangeEventQueue<?> queue, ErrorHandler replaced) {
        super(PostgresConnector.class, config, queue, replaced);
    }

    public static boolean isPermanentError(Throwable failure) {
        return false;
    }

    @Override
    protected Set<Class<? extends Exception>> communicationExceptions() {
        return Set.of(IOException.class, SQLException.class);
    }
}
