package io.millrace.cdc.type;

import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.jdbc.JdbcConnection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.postgresql.core.BaseConnection;

/**
 * Opens Debezium's connections, and corrects the queries of its {@link TypeRegistry}. That expects labels of every type in the
 * category of enums. A domain over an enum or an empty enum, anywhere in the database, would fail the task.
 */
public final class TypeRegistryConnections implements JdbcConnection.ConnectionFactory {

    private static final String ORIGINAL = "t.typcategory as category, e.values as enum_values";
    private static final String CORRECTED =
            "CASE WHEN t.typtype = 'd' AND t.typcategory = 'E' THEN 'U' ELSE t.typcategory END"
                    + " AS category, coalesce(e.values, '{}') AS enum_values";

    /** Only a subclass can reach Debezium's own factory. */
    private static final class Stock extends PostgresConnection {
        @SuppressWarnings("UnusedMethod") // The superclass has no default constructor.
        private Stock(JdbcConfiguration config) {
            super(config, CONNECTION_GENERAL);
        }

        static Connection open(JdbcConfiguration config) throws SQLException {
            return FACTORY.connect(config);
        }
    }

    /** Configures this factory unless the user has set one. */
    public static void addTo(Map<String, String> properties) {
        String option = JdbcConfiguration.CONNECTION_FACTORY_CLASS.name();
        if (!properties.containsKey("driver." + option)) {
            properties.putIfAbsent("database." + option, TypeRegistryConnections.class.getName());
        }
    }

    @Override
    public Connection connect(JdbcConfiguration config) throws SQLException {
        return correcting(BaseConnection.class, Stock.open(config));
    }

    /** Result sets and the replication stream are not wrapped, so rows cost nothing more. */
    private static <T> T correcting(Class<T> type, Object target) {
        ClassLoader loader = TypeRegistryConnections.class.getClassLoader();
        return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, (_, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof String query) {
                arguments[0] = query.replace(ORIGINAL, CORRECTED);
            }
            try {
                Object result = method.invoke(target, arguments);
                return method.getReturnType() == Statement.class ? correcting(Statement.class, result) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
