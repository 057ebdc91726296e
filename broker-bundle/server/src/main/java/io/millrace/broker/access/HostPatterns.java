package io.millrace.broker.access;

import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

/** The host of an ACL: {@code *}, an IP address, or a CIDR block (KIP-1276). Never resolves a host name. */
public final class HostPatterns {

    static final String ANY = "*";

    /** Keeps host names away from Kafka's parser of IPv6 blocks, which would resolve them. */
    private static final Pattern NUMERIC = Pattern.compile("[0-9a-fA-F:.]+/[0-9]+");

    private HostPatterns() {}

    /** @throws InvalidRequestException if the pattern is empty, has a space or is a malformed CIDR block */
    public static void validate(String pattern) {
        if (pattern.isEmpty() || pattern.indexOf(' ') >= 0) {
            throw new InvalidRequestException("host '" + pattern + "' is not an IP address, a CIDR block or *");
        }
        if (isBlock(pattern)) {
            try {
                if (!NUMERIC.matcher(pattern).matches()) {
                    throw new IllegalArgumentException("use ADDRESS/BITS, such as 10.0.0.0/8");
                }
                CidrUtils.validate(pattern);
            } catch (IllegalArgumentException e) {
                throw new InvalidRequestException("Invalid CIDR notation '" + pattern + "': " + e.getMessage());
            }
        }
    }

    /** False for a host name, which Kafka accepts in an ACL although no client ever matches it. */
    public static boolean canMatch(String pattern) {
        return pattern.equals(ANY) || isBlock(pattern) || literal(pattern).isPresent();
    }

    /** @param host a client's address, as {@link InetAddress#getHostAddress} writes it */
    static boolean matches(String pattern, String host) {
        if (pattern.equals(ANY) || pattern.equals(host)) {
            return true;
        }
        if (isIpv6(pattern) != isIpv6(host)) {
            return false;
        }
        if (isBlock(pattern)) {
            return NUMERIC.matcher(pattern).matches() && CidrUtils.isInRange(host, pattern);
        }
        // An IPv6 address has many spellings.
        return isIpv6(pattern)
                && literal(pattern)
                        .filter(address -> address.equals(literal(host).orElse(null)))
                        .isPresent();
    }

    private static boolean isBlock(String pattern) {
        return pattern.indexOf('/') >= 0;
    }

    private static boolean isIpv6(String text) {
        return text.indexOf(':') >= 0;
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
