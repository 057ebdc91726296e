package io.millrace.cli;

import java.security.Security;

/**
 * Shortens the JVM's DNS cache, which keeps an address for 30 seconds and a failure for 10. A restarted container has a
 * new address, and would be cut off from its cluster for that long.
 */
final class DnsCache {

    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String JDK_NEGATIVE_SECONDS = "10";

    private DnsCache() {}

    /** Must be called before the first lookup. Keeps the values that the user has chosen. */
    static void shorten() {
        if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(TTL, "2");
        }
        if (JDK_NEGATIVE_SECONDS.equals(Security.getProperty(NEGATIVE_TTL))) {
            Security.setProperty(NEGATIVE_TTL, System.getProperty("sun.net.inetaddr.negative.ttl", "1"));
        }
    }
}
