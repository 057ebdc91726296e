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
record BinlogAddress(Kind kind, String database, Map<String, String> options) {

    private static final Pattern FORM = Pattern.compile("(?:jdbc:)?(?<scheme>mariadb|mysql)://(?:(?<user>[^:@/?#]*)(?::(?<password>[^@/?#]*))?@)?"
            + "(?<host>\\[[^\\]]+]|[^:/?#@,\\[\\]]+)(?::(?<port>\\d{1,5}))?(?:/(?<database>[^/?#@]*))?(?:\\?(?<settings>[^#]*))?");

    /** @throws ConfigException with the expected format; the message omits the URL because it contains the password */
    static BinlogAddress parse(String url) {
        Matcher parts = FORM.matcher(url.strip());
        if (!parts.matches()) {
            throw malformed(url.contains("@") ? "in the user name and password, write %40 for @, %2F for /, %3F for ?, %23 for #, %25 for %"
                    : "the scheme is wrong or the host is missing");
        }
        Map<String, String> options = new HashMap<>();
        options.put("database.hostname", parts.group("host"));
        options.put("database.port", parts.group("port") == null ? "3306" : parts.group("port"));
        if (parts.group("user") != null) {
            options.put("database.user", decoded(parts.group("user")));
            options.put("database.password", parts.group("password") == null ? "" : decoded(parts.group("password")));
        }
        if (parts.group("settings") != null) {
            for (String setting : parts.group("settings").split("&")) {
                if (!setting.isBlank()) {
                    addSetting(setting, options);
                }
            }
        }
        return new BinlogAddress(Kind.ofScheme(parts.group("scheme")), parts.group("database") == null ? "" : decoded(parts.group("database")), options);
    }

    /** The binlog connection does not use the JDBC driver, so TLS settings for the driver alone are rejected. */
    private static void addSetting(String setting, Map<String, String> options) {
        int equals = setting.indexOf('=');
        String name = decoded(equals < 0 ? setting : setting.substring(0, equals));
        String value = equals < 0 ? "" : decoded(setting.substring(equals + 1));
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
        if (plain.equals("sslmode")) {
            options.put("database.ssl.mode", value.toLowerCase(Locale.ROOT));
        } else if (plain.matches(".*(ssl|tls|cert|keystore|truststore).*")) {
            throw new ConfigException(BinlogConfig.URL + " has the setting " + name + ", which would not apply to the binlog connection; "
                    + "remove it and set database.ssl.truststore, database.ssl.keystore and their passwords");
        } else {
            options.put("driver." + name, value);
        }
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw malformed("a % is not followed by two hex digits; write %25 for a literal %");
        }
    }

    private static ConfigException malformed(String why) {
        return new ConfigException(BinlogConfig.URL + " is not a valid MariaDB or MySQL URL (" + why + "); write mariadb://user:password@host:port/database"
                + " or mysql://user:password@host:port/database");
    }
}
