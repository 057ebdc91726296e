package io.millrace.hosted.process;

import java.io.InputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLStreamHandlerFactory;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TimeZone;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClient;

/**
 * The targets of the calls that {@link CallRewriter} redirects. Each {@link ProgramLoader} defines its own copy of this
 * class, which ties the static methods to one process. That copy can use only public members of this package.
 */
public final class ProgramCalls {

    private static final ProgramProcess PROCESS = ((ProgramLoader) ProgramCalls.class.getClassLoader()).process();

    private ProgramCalls() {}

    @Replaces(System.class)
    public static void exit(int status) {
        PROCESS.exit(status, true);
    }

    @Replaces(value = Runtime.class, instance = true)
    public static void exit(Runtime runtime, int status) {
        PROCESS.exit(status, true);
    }

    @Replaces(value = Runtime.class, instance = true)
    public static void halt(Runtime runtime, int status) {
        PROCESS.exit(status, false);
    }

    @Replaces(value = Runtime.class, instance = true)
    public static void addShutdownHook(Runtime runtime, Thread hook) {
        PROCESS.addShutdownHook(hook);
    }

    @Replaces(value = Runtime.class, instance = true)
    public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
        return PROCESS.removeShutdownHook(hook);
    }

    @Replaces(Thread.class)
    public static void setDefaultUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
        PROCESS.environment().uncaughtExceptionHandler = handler;
    }

    @Replaces(Thread.class)
    public static Thread.UncaughtExceptionHandler getDefaultUncaughtExceptionHandler() {
        return PROCESS.environment().uncaughtExceptionHandler;
    }

    @Replaces(ClassLoader.class)
    public static ClassLoader getSystemClassLoader() {
        return ProgramCalls.class.getClassLoader();
    }

    @Replaces(ClassLoader.class)
    public static URL getSystemResource(String name) {
        return getSystemClassLoader().getResource(name);
    }

    @Replaces(ClassLoader.class)
    public static InputStream getSystemResourceAsStream(String name) {
        return getSystemClassLoader().getResourceAsStream(name);
    }

    @Replaces(System.class)
    public static Map<String, String> getenv() {
        return PROCESS.environment().variables;
    }

    @Replaces(System.class)
    public static String getenv(String name) {
        return getenv().get(Objects.requireNonNull(name));
    }

    @Replaces(System.class)
    public static Properties getProperties() {
        return PROCESS.environment().properties;
    }

    @Replaces(System.class)
    public static void setProperties(Properties properties) {
        PROCESS.environment().properties =
                properties == null ? (Properties) System.getProperties().clone() : properties;
    }

    @Replaces(System.class)
    public static String getProperty(String key) {
        return getProperties().getProperty(key);
    }

    @Replaces(System.class)
    public static String getProperty(String key, String otherwise) {
        return getProperties().getProperty(key, otherwise);
    }

    @Replaces(System.class)
    public static String setProperty(String key, String value) {
        return PROCESS.environment().setProperty(key, value);
    }

    @Replaces(System.class)
    public static String clearProperty(String key) {
        return (String) getProperties().remove(key);
    }

    @Replaces(Boolean.class)
    public static boolean getBoolean(String key) {
        return key != null && Boolean.parseBoolean(getProperty(key));
    }

    @Replaces(Integer.class)
    public static Integer getInteger(String key) {
        return getInteger(key, null);
    }

    @Replaces(Integer.class)
    public static Integer getInteger(String key, int otherwise) {
        return getInteger(key, Integer.valueOf(otherwise));
    }

    @Replaces(Integer.class)
    public static Integer getInteger(String key, Integer otherwise) {
        try {
            return key == null ? otherwise : Integer.decode(getProperty(key, ""));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    @Replaces(Long.class)
    public static Long getLong(String key) {
        return getLong(key, null);
    }

    @Replaces(Long.class)
    public static Long getLong(String key, long otherwise) {
        return getLong(key, Long.valueOf(otherwise));
    }

    @Replaces(Long.class)
    public static Long getLong(String key, Long otherwise) {
        try {
            return key == null ? otherwise : Long.decode(getProperty(key, ""));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    public static InputStream in() {
        return PROCESS.environment().in;
    }

    public static PrintStream out() {
        return PROCESS.environment().out;
    }

    public static PrintStream err() {
        return PROCESS.environment().err;
    }

    @Replaces(System.class)
    public static void setIn(InputStream in) {
        PROCESS.environment().in = in;
    }

    @Replaces(System.class)
    public static void setOut(PrintStream out) {
        PROCESS.environment().out = out;
    }

    @Replaces(System.class)
    public static void setErr(PrintStream err) {
        PROCESS.environment().err = err;
    }

    @Replaces(TimeZone.class)
    public static void setDefault(TimeZone zone) {
        if (zone != null && !zone.hasSameRules(TimeZone.getDefault())) {
            throw PROCESS.rejectNodeWide("TimeZone.setDefault", "-Duser.timezone=" + zone.getID());
        }
    }

    @Replaces(Locale.class)
    public static void setDefault(Locale locale) {
        if (!locale.equals(Locale.getDefault())) {
            throw PROCESS.rejectNodeWide(
                    "Locale.setDefault",
                    "-Duser.language=" + locale.getLanguage() + " -Duser.country=" + locale.getCountry());
        }
    }

    @Replaces(Locale.class)
    public static void setDefault(Locale.Category category, Locale locale) {
        setDefault(locale);
    }

    /** A JVM accepts one factory in its life, and Tomcat sets it at each start of a program. */
    @Replaces(URL.class)
    public static void setURLStreamHandlerFactory(URLStreamHandlerFactory factory) {
        PROCESS.environment().ignore("URL.setURLStreamHandlerFactory");
    }

    @Replaces(Admin.class)
    public static Admin create(Properties config) {
        return create(clientConfig((Map<?, ?>) config));
    }

    @Replaces(Admin.class)
    public static Admin create(Map<String, Object> config) {
        Admin admin = Admin.create(clientConfig(config));
        track(admin);
        return admin;
    }

    public static AdminClient createAdminClient(Properties config) {
        return (AdminClient) create(config);
    }

    public static AdminClient createAdminClient(Map<String, Object> config) {
        return (AdminClient) create(config);
    }

    public static Map<String, Object> clientConfig(Map<?, ?> config) {
        return PROCESS.clientConfigs().redirect(config);
    }

    public static Properties clientConfig(Properties config) {
        // Clients read the defaults of a Properties object too.
        Properties all = new Properties();
        config.stringPropertyNames().forEach(key -> all.put(key, config.getProperty(key)));
        all.putAll(config);
        Properties redirected = new Properties();
        redirected.putAll(clientConfig((Map<?, ?>) all));
        return redirected;
    }

    /** Called with each server socket, thread pool or other resource that the end of a JVM would release. */
    public static void track(Object resource) {
        PROCESS.track(resource);
    }

    /** Called at the start of each {@code catch} block, so that no thread outlives the program by catching. */
    public static void caught(Object exception) {
        if (exception instanceof ProgramExit || PROCESS.isHalted()) {
            throw new ProgramExit();
        }
    }

    /** Called with each value that is cast to one of Logback's classes. */
    public static Object ownLogback(Object value) {
        return PROCESS.ownLogback(value);
    }

    /** Called by the constructors of the substitute for {@code KafkaStreams}. */
    public static Object newStreams(Object[] arguments) {
        return PROCESS.newStreams(arguments);
    }

    /** {@link DriverManager} shows a driver only to classes that can load it. */
    public static void deregisterDrivers() throws SQLException {
        for (Driver driver : Collections.list(DriverManager.getDrivers())) {
            if (driver.getClass().getClassLoader() == ProgramCalls.class.getClassLoader()) {
                DriverManager.deregisterDriver(driver);
            }
        }
    }
}
