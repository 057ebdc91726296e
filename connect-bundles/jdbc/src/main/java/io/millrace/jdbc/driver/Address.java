package io.millrace.jdbc.driver;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/**
 * A database's address in parts, so that no secret of it gets into messages, of this connector or of the driver.
 *
 * @param url    without login and parameters; may be shown
 * @param login  user and password, if the address has them
 * @param others the driver's parameters behind {@code ?}
 */
record Address(String url, Properties login, Properties others) {

    private static final String HOST = "(?:[^:/@,\\[\\]]+|\\[[^/@\\]]+])(?::\\d+)?";
    private static final String PARAMETER = "\\w+(?:=[^&]*)?";
    /** A login is looked for only where there is no other way to read it: parameters may have an @, too. */
    private static final Pattern FORM = Pattern.compile("(?:jdbc:)?postgres(?:ql)?:(?://(?:(?<login>.*?)@)??(?<hosts>" + HOST + "(?:," + HOST + ")*)?(?:/|(?=\\?|$)))?"
            + "(?<database>[^/@?]*)(?:\\?(?<parameters>" + PARAMETER + "(?:&" + PARAMETER + ")*)?)?");

    /** @throws ConfigException that does not repeat the address, since it may have a password somewhere */
    static Address parse(String option, String given) {
        Matcher parts = FORM.matcher(given);
        if (!parts.matches()) {
            throw new ConfigException(option + " must have the form jdbc:postgresql://host:port/database");
        }
        Properties login = new Properties();
        if (parts.group("login") != null) {
            String[] userAndPassword = parts.group("login").split(":", 2);
            login.setProperty("user", decoded(userAndPassword[0].replace("+", "%2B")));
            if (userAndPassword.length == 2) {
                login.setProperty("password", decoded(userAndPassword[1].replace("+", "%2B")));
            }
        }
        Properties others = new Properties();
        for (String parameter : parts.group("parameters") == null ? new String[0] : parts.group("parameters").split("&")) {
            String[] nameAndValue = parameter.split("=", 2);
            boolean ofLogin = nameAndValue[0].equals("user") || nameAndValue[0].equals("password");
            (ofLogin ? login : others).setProperty(nameAndValue[0], nameAndValue.length == 2 ? decoded(nameAndValue[1]) : "");
        }
        String hosts = parts.group("hosts") == null ? "" : "//" + parts.group("hosts") + "/";
        return new Address("jdbc:postgresql:" + hosts + parts.group("database"), login, others);
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return text;
        }
    }

    /** Whether somebody who reads the address as it was given learns a secret. */
    boolean hasSecret() {
        return login.containsKey("password") || others.stringPropertyNames().stream().anyMatch(name -> name.toLowerCase(Locale.ROOT).contains("password"));
    }
}
