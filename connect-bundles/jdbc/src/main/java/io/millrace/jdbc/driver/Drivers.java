package io.millrace.jdbc.driver;

import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.wiring.BundleWiring;

/** Finds drivers in other plugins. {@link java.sql.DriverManager} hides them because of their class loaders. */
final class Drivers {

    private static final String SERVICE = "META-INF/services/java.sql.Driver";

    private Drivers() {}

    /**
     * @param redactedUrl the URL without secrets
     * @throws SQLException if no driver accepts the URL; the message includes the fix
     */
    static Driver forUrl(String url, String redactedUrl) throws SQLException {
        for (ClassLoader loader : loaders()) {
            Driver driver = findIn(loader, url);
            if (driver != null) {
                return driver;
            }
        }
        throw new SQLException("no JDBC driver found for " + redactedUrl + MissingDriver.installHint(url));
    }

    private static List<ClassLoader> loaders() {
        List<ClassLoader> loaders = new ArrayList<>(List.of(Drivers.class.getClassLoader()));
        Bundle own = FrameworkUtil.getBundle(Drivers.class);
        if (own != null && own.getBundleContext() != null) {
            for (Bundle bundle : own.getBundleContext().getBundles()) {
                BundleWiring wiring = bundle.adapt(BundleWiring.class);
                if (bundle != own
                        && wiring != null
                        && wiring.getClassLoader() != null
                        && wiring.getClassLoader().getResource(SERVICE) != null) {
                    loaders.add(wiring.getClassLoader());
                }
            }
        }
        return loaders;
    }

    /** @return null if the loader has no driver for the URL */
    static Driver findIn(ClassLoader loader, String url) {
        for (Iterator<Driver> drivers = ServiceLoader.load(Driver.class, loader).iterator(); ; ) {
            try {
                if (!drivers.hasNext()) {
                    return null;
                }
                Driver driver = drivers.next();
                if (driver.acceptsURL(url)) {
                    return driver;
                }
            } catch (ServiceConfigurationError | SQLException _) {
                // One driver that cannot be loaded must not hide the others.
                continue;
            }
        }
    }
}
