package io.millrace.database.sql;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/**
 * A parsed {@code scheme://user:password@host:port/database?parameters}. No error repeats the URL, because it may
 * contain a password.
 *
 * @param hosts as written, with their ports
 * @param path the database as written; empty if there is none
 * @param parameters decoded, including {@code user} and {@code password} wherever the URL has them
 */
public record DatabaseUrl(Engine engine, String hosts, String path, Map<String, String> parameters) {

    private static final String HOST = "(?:\\[[^/@\\]]+]|[^:/?#@,\\[\\]]+)(?::\\d{1,5})?";
    private static final String HOSTS = "(?<hosts>" + HOST + "(?:," + HOST + ")*)";
    private static final Pattern STRICT = Pattern.compile(
            "[a-z:]+://(?:(?<login>[^@/?#]*)@)?" + HOSTS + "(?:/(?<path>[^/?#@]*))?(?:\\?(?<query>[^#]*))?");
    /** Matches a login only as a last resort, because parameters may contain an @ too. */
    private static final Pattern LENIENT = Pattern.compile("(?:jdbc:)?postgres(?:ql)?:(?://(?:(?<login>.*?)@)??" + HOSTS
            + "?(?:/|(?=\\?|$)))?(?<path>[^/@?]*)(?:\\?(?<query>\\w+(?:=[^&]*)?(?:&\\w+(?:=[^&]*)?)*)?)?");

    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    /** Returns the server that the URL's scheme names, or null. */
    public static Engine engineOf(String url) {
        return switch (url.strip().replaceFirst("(?s)^(?:jdbc:)?(\\w+)://.*", "$1:")) {
            case "postgresql:", "postgres:" -> Engine.POSTGRESQL;
            case "mariadb:" -> Engine.MARIADB;
            case "mysql:" -> Engine.MYSQL;
            default -> null;
        };
    }

    /**
     * Parses the URL of one server. Only PostgreSQL needs a database.
     *
     * @param setting what errors call the URL
     * @throws ConfigException if it is malformed or for another engine
     */
    public static DatabaseUrl parse(String setting, String url, Engine... accepted) {
        Engine engine = engineOf(url);
        Matcher parts = STRICT.matcher(url.strip());
        String problem;
        if (!Arrays.asList(accepted).contains(engine)) {
            problem = "the scheme is wrong";
        } else if (BAD_ESCAPE.matcher(url).find() || !parts.matches() && url.matches("(?s).*?://.*([@/?#].*@|#).*")) {
            problem = "in the user name and password, write %40 for @, %2F for /, %3F for ?, %23 for #, %25 for %";
        } else if (!parts.matches()
                || engine == Engine.POSTGRESQL && group(parts, "path").isEmpty()) {
            problem = "host or database is missing, or the port is not a number";
        } else if (parts.group("hosts").contains(",")) {
            problem = "it names several hosts; name one";
        } else {
            return of(engine, parts, group(parts, "query"));
        }
        throw new ConfigException(Stream.of(accepted)
                .map(each -> each.scheme() + "://user:password@host:port/database")
                .collect(Collectors.joining(" or ", setting + " is not a valid URL (" + problem + "); write ", "")));
    }

    /** Parses any URL of PostgreSQL's driver, where a + in a parameter is a space. The login need not be escaped. */
    public static DatabaseUrl parseJdbc(String setting, String url) {
        Matcher parts = LENIENT.matcher(url);
        if (!parts.matches()) {
            throw new ConfigException(setting + " must have the form jdbc:postgresql://host:port/database");
        }
        return of(
                Engine.POSTGRESQL,
                parts,
                Stream.of(group(parts, "query").split("&"))
                        .map(parameter ->
                                BAD_ESCAPE.matcher(parameter).find() ? parameter : parameter.replace("+", "%20"))
                        .collect(Collectors.joining("&")));
    }

    private static DatabaseUrl of(Engine engine, Matcher parts, String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (parts.group("login") != null) {
            String[] login = parts.group("login").split(":", 2);
            parameters.put("user", decode(login[0]));
            if (login.length == 2) {
                parameters.put("password", decode(login[1]));
            }
        }
        for (String parameter : query.split("&")) {
            String[] pair = parameter.split("=", 2);
            if (!parameter.isBlank()) {
                parameters.put(decode(pair[0]), pair.length == 2 ? decode(pair[1]) : "");
            }
        }
        return new DatabaseUrl(engine, group(parts, "hosts"), group(parts, "path"), parameters);
    }

    private static String group(Matcher parts, String name) {
        return Objects.requireNonNullElse(parts.group(name), "");
    }

    private static String decode(String text) {
        return BAD_ESCAPE.matcher(text).find()
                ? text
                : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    public String host() {
        return hosts.replaceFirst(":\\d+$", "");
    }

    public int port() {
        int standard = engine == Engine.POSTGRESQL ? 5432 : 3306;
        return hosts.equals(host()) ? standard : Integer.parseInt(hosts.substring(host().length() + 1));
    }

    public String database() {
        return decode(path);
    }

    public String user() {
        return parameters.getOrDefault("user", "");
    }

    public String password() {
        return parameters.getOrDefault("password", "");
    }

    /** Returns the parameters other than the login. */
    public Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>(parameters);
        options.keySet().removeAll(Set.of("user", "password"));
        return options;
    }

    /** Returns the server and the login as Debezium's settings. */
    public Map<String, String> debezium() {
        Map<String, String> settings = new HashMap<>();
        settings.put("database.hostname", host());
        settings.put("database.port", Integer.toString(port()));
        if (parameters.containsKey("user") || parameters.containsKey("password")) {
            settings.putAll(Map.of("database.user", user(), "database.password", password()));
        }
        return settings;
    }

    /** Without login and parameters. */
    public String jdbcUrl() {
        return "jdbc:" + engine.scheme() + ":" + (hosts.isEmpty() ? "" : "//" + hosts + "/") + path;
    }

    /** Returns {@code host:port/database}. */
    public String location() {
        return host() + ":" + port() + "/" + database();
    }

    /** Without login and parameters. */
    @Override
    public String toString() {
        return engine.scheme() + "://" + location();
    }
}
