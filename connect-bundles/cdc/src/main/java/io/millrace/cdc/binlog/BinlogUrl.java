package io.millrace.cdc.binlog;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/**
 * A parsed {@code mariadb://user:password@host:port/database?settings} URL.
 *
 * @param database empty if the URL has none
 * @param options the URL's parts as Debezium settings
 */
record BinlogUrl(ServerKind kind, String database, Map<String, String> options) {

    private static final Pattern PATTERN = Pattern.compile(
            "(?:jdbc:)?(?<scheme>mariadb|mysql)://(?:(?<user>[^:@/?#]*)(?::(?<password>[^@/?#]*))?@)?"
                    + "(?<host>\\[[^\\]]+]|[^:/?#@,\\[\\]]+)(?::(?<port>\\d{1,5}))?(?:/(?<database>[^/?#@]*))?(?:\\?(?<settings>[^#]*))?");

    /** @throws ConfigException with the expected format; the message omits the URL because it contains the password */
    static BinlogUrl parse(String url) {
        Matcher parts = PATTERN.matcher(url.strip());
        if (!parts.matches()) {
            throw malformed(
                    url.contains("@")
                            ? "in the user name and password, write %40 for @, %2F for /, %3F for ?, %23 for #, %25"
                                    + " for %"
                            : "the scheme is wrong or the host is missing");
        }
        Map<String, String> options = new HashMap<>();
        options.put("database.hostname", parts.group("host"));
        options.put("database.port", parts.group("port") == null ? "3306" : parts.group("port"));
        if (parts.group("user") != null) {
            options.put("database.user", decode(parts.group("user")));
            options.put("database.password", parts.group("password") == null ? "" : decode(parts.group("password")));
        }
        if (parts.group("settings") != null) {
            for (String setting : parts.group("settings").split("&")) {
                if (!setting.isBlank()) {
                    addSetting(setting, options);
                }
            }
        }
        return new BinlogUrl(
                ServerKind.ofScheme(parts.group("scheme")),
                parts.group("database") == null ? "" : decode(parts.group("database")),
                options);
    }

    /** The binlog connection does not use the JDBC driver, so TLS settings for the driver alone are rejected. */
    private static void addSetting(String setting, Map<String, String> options) {
        int equals = setting.indexOf('=');
        String name = decode(equals < 0 ? setting : setting.substring(0, equals));
        String value = equals < 0 ? "" : decode(setting.substring(equals + 1));
        String normalized = name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
        if (normalized.equals("sslmode")) {
            options.put("database.ssl.mode", value.toLowerCase(Locale.ROOT));
        } else if (normalized.matches(".*(ssl|tls|cert|keystore|truststore).*")) {
            throw new ConfigException(
                    BinlogConfig.URL + " has the setting " + name + ", which would not apply to the binlog connection; "
                            + "remove it and set database.ssl.truststore, database.ssl.keystore and their passwords");
        } else {
            options.put("driver." + name, value);
        }
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw malformed("a % is not followed by two hex digits; write %25 for a literal %");
        }
    }

    private static ConfigException malformed(String reason) {
        return new ConfigException(BinlogConfig.URL + " is not a valid MariaDB or MySQL URL (" + reason
                + "); write mariadb://user:password@host:port/database"
                + " or mysql://user:password@host:port/database");
    }
}
