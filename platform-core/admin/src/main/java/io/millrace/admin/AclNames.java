package io.millrace.admin;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Parses the parts of an ACL. Throws {@link IllegalArgumentException} for input that no request could match. */
public final class AclNames {

    private static final Pattern TOPIC = Pattern.compile("[A-Za-z0-9._-]{1,249}");

    private AclNames() {}

    /** Splits comma-separated lists of topics. Each is a name, a prefix followed by {@code *}, or {@code *}. */
    public static List<String> topics(Collection<String> lists) {
        List<String> topics = split(lists);
        for (String topic : topics) {
            String name = topic.endsWith("*") ? topic.substring(0, topic.length() - 1) : topic;
            if (!topic.equals("*") && !isTopic(name)) {
                throw new IllegalArgumentException("'" + topic
                        + "' is not a topic name; use letters, digits, '.', '_' and '-', and * only at the"
                        + " end, as in 'orders*'");
            }
        }
        return topics;
    }

    /** Whether the text is the name of a topic, or a prefix of one. */
    public static boolean isTopic(String text) {
        return TOPIC.matcher(text).matches();
    }

    /** Returns the constants of one of Kafka's ACL enums, without those that are valid only in filters. */
    public static <T extends Enum<T>> List<T> concrete(T[] constants) {
        return Stream.of(constants)
                .filter(constant -> !List.of("UNKNOWN", "ANY", "MATCH").contains(constant.name()))
                .toList();
    }

    public static List<String> split(Collection<String> lists) {
        return lists.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .distinct()
                .toList();
    }

    /** @param pattern null to treat a trailing {@code *} as a prefix pattern */
    public static ResourcePattern resource(ResourceType type, String name, PatternType pattern) {
        if (name.isBlank()) {
            throw new IllegalArgumentException(
                    "the name of a " + format(type).replace('-', ' ') + " cannot be empty; use * for all");
        }
        if (pattern != null) {
            return new ResourcePattern(type, name, pattern);
        }
        boolean isPrefix = name.length() > 1 && name.endsWith("*");
        return new ResourcePattern(
                type,
                isPrefix ? name.substring(0, name.length() - 1) : name,
                isPrefix ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    /** A name without a type is a user. */
    public static String principal(String text) {
        String principal = text.contains(":") ? text.strip() : "User:" + text.strip();
        if (principal.startsWith(":") || principal.endsWith(":")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a principal; use a user name, or TYPE:NAME such as User:ann");
        }
        String type = principal.substring(0, principal.indexOf(':'));
        if (type.equalsIgnoreCase("User") && !type.equals("User")) {
            throw new IllegalArgumentException(
                    "principal types are case-sensitive; use User" + principal.substring(type.length()));
        }
        return principal;
    }

    /**
     * Normalizes an IP address. Brokers compare the text of a client's address, so a host name would never match. A
     * CIDR range is left for the broker to validate.
     */
    public static String host(String text) {
        if (text.equals("*") || text.contains("/")) {
            return text;
        }
        try {
            return InetAddress.ofLiteral(text).getHostAddress();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an IP address; ACLs match addresses, not host names", e);
        }
    }

    /** Ignores case and separators: DescribeConfigs, describe-configs and DESCRIBE_CONFIGS are the same. */
    public static AclOperation operation(String text) {
        List<AclOperation> known = concrete(AclOperation.values());
        return known.stream()
                .filter(each -> each.name().replace("_", "").equalsIgnoreCase(text.replaceAll("[-_]", "")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not an operation; valid operations are " + format(known)));
    }

    public static String format(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static String format(Collection<AclOperation> operations) {
        return operations.stream().map(AclNames::format).collect(Collectors.joining(", "));
    }
}
