package io.millrace.jdbc.driver;

import java.sql.Driver;
import java.sql.SQLException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds a driver among the plugins that the runtime offers to a task, so that the task is handed over when its
 * driver is updated.
 *
 * @param finder returns the class loader of the first plugin that matches, or null
 */
public record DriverPlugins(Function<Predicate<ClassLoader>, ClassLoader> finder) {

    /** For use outside a task: searches all bundles for the driver. */
    public static final DriverPlugins NONE = new DriverPlugins(_ -> null);

    /** @param redactedUrl the URL without secrets */
    Driver driver(String url, String redactedUrl) throws SQLException {
        ClassLoader plugin = finder.apply(loader -> Drivers.findIn(loader, url) != null);
        return plugin == null ? Drivers.forUrl(url, redactedUrl) : Drivers.findIn(plugin, url);
    }
}
