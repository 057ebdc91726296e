package io.millrace.hosted.process;

import io.millrace.streams.flow.MainSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A program's own copy of the JVM's global settings. Any of the program's threads may read and replace the fields. */
public final class Environment {

    private static final Logger LOG = LoggerFactory.getLogger(Environment.class);

    /** The JDK and Kafka's clients read these from the real system properties, which belong to the node. */
    private static final Pattern NODE_WIDE = Pattern.compile("(javax?|jdk|sun|com\\.sun|org\\.apache\\.kafka)\\..*"
            + "|user\\.(timezone|language|country|dir|home)|file\\.encoding|https?\\.(proxy|nonProxy).*");

    /** Only the JVM reads these, when it starts. */
    private static final Set<String> JVM_VARIABLES = Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** The node's environment variables, overridden by the job's. */
    public final Map<String, String> variables;

    public volatile Properties properties = (Properties) System.getProperties().clone();
    public volatile InputStream in = new IdleInput();
    public volatile PrintStream out = System.out;
    public volatile PrintStream err = System.err;
    public volatile Thread.UncaughtExceptionHandler uncaughtExceptionHandler;

    private final String job;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    Environment(String job, MainSpec main) {
        this.job = job;
        Map<String, String> all = new HashMap<>(System.getenv());
        all.putAll(main.env());
        this.variables = Collections.unmodifiableMap(all);
        // Spring Boot would otherwise try to reconfigure the node's logging.
        properties.put("org.springframework.boot.logging.LoggingSystem", "none");
        properties.putAll(main.systemProperties());
    }

    /** Returns whether a system property has its usual effect only if it is set for the whole JVM. */
    public static boolean isNodeWide(String key) {
        return NODE_WIDE.matcher(key).matches();
    }

    /** Returns whether an environment variable would change the whole JVM, and the node does not have that value. */
    public static boolean isNodeWide(String variable, String value) {
        return !value.equals(System.getenv(variable))
                && (JVM_VARIABLES.contains(variable)
                        || (variable.equals("TZ")
                                && !TimeZone.getTimeZone(value).hasSameRules(TimeZone.getDefault())));
    }

    public String setProperty(String key, String value) {
        if (isNodeWide(key) && !value.equals(System.getProperty(key)) && reported.add(key)) {
            LOG.warn(
                    "job {} sets the system property {}, which only its own code sees; to set it for the JDK, add it"
                            + " to MILLRACE_OPTS",
                    job,
                    key);
        }
        return (String) properties.setProperty(key, value);
    }

    /** Notes a call that is skipped, because it would change the JVM for good. */
    public void ignore(String call) {
        LOG.warn("job {} calls {}, which is ignored because it would affect the whole node", job, call);
    }

    /** A terminal at which nobody types, so that a program that waits for Enter keeps running. */
    private static final class IdleInput extends InputStream {

        @Override
        public int read() throws IOException {
            try {
                new CountDownLatch(1).await();
                return -1;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            return length == 0 ? 0 : read();
        }
    }
}
