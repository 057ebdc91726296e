package io.millrace.jdbc;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;

/** Takes the driver that the bundle carries out of the JVM's list when the bundle goes. */
final class Database {

    private Database() {}

    /** Drivers that stay registered keep this bundle's class loader alive. Called from a class of this loader, since the list depends on the caller. */
    static void deregisterDrivers() {
        for (Driver driver : Collections.list(DriverManager.getDrivers())) {
            if (driver.getClass().getClassLoader() == Database.class.getClassLoader()) {
                try {
                    DriverManager.deregisterDriver(driver);
                } catch (SQLException e) {
                    org.slf4j.LoggerFactory.getLogger(Database.class).warn("cannot deregister driver {}", driver, e);
                }
            }
        }
    }

    static String version() {
        String version = Database.class.getPackage().getImplementationVersion();
        return version == null ? "0.1.0" : version;
    }
}
