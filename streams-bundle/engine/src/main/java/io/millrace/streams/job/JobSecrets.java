package io.millrace.streams.job;

import io.millrace.api.text.SecretSettings;
import io.millrace.streams.flow.MainSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The secrets in a job's settings, system properties, environment variables and arguments. Immutable. */
final class JobSecrets {

    /** Variables are named more freely than settings, and are the usual place for secrets. */
    private static final Pattern SECRET_VARIABLE =
            Pattern.compile("(?i)passw|secret|credential|authorization|jaas|user_?info"
                    + "|(?:^|[._-])(?:pass|token|auth|key|dsn)$|(?:token|key)_?(?:value|base64|pem)$");

    /** A member of a JSON value, as in {@code SPRING_APPLICATION_JSON}. */
    private static final Pattern JSON_MEMBER = Pattern.compile("\"([\\w.-]{1,200})\"\\s{0,9}:\\s{0,9}\"([^\"]*+)\"");

    private final List<String> secrets = new ArrayList<>();
    private final JobSpec redacted;

    JobSecrets(JobSpec spec) {
        redacted = new JobSpec(
                spec.name(),
                spec.job(),
                redact(spec.config()),
                spec.main()
                        .map(main -> new MainSpec(
                                main.plugin(),
                                main.mainClass(),
                                redact(main.args()),
                                redact(main.systemProperties()),
                                redactEnv(main.env()))));
        secrets.removeIf(secret -> !SecretSettings.isDistinctive(secret));
    }

    /** Returns the specification as callers may see it. */
    JobSpec redacted() {
        return redacted;
    }

    /** Masks the secrets in a text that may repeat them, such as an error of the job's code. */
    String mask(String text) {
        return replace(text, secrets);
    }

    private Map<String, String> redact(Map<String, String> settings) {
        Map<String, String> shown = new HashMap<>(settings);
        shown.replaceAll(this::redact);
        return shown;
    }

    private Map<String, String> redactEnv(Map<String, String> env) {
        Map<String, String> shown = new HashMap<>(env);
        shown.replaceAll((name, value) -> {
            List<String> members = JSON_MEMBER
                    .matcher(value)
                    .results()
                    .filter(member -> isSecretVariable(member.group(1)))
                    .map(member -> member.group(2))
                    .toList();
            secrets.addAll(members);
            return redact(isSecretVariable(name) || !members.isEmpty(), value);
        });
        return shown;
    }

    private static boolean isSecretVariable(String name) {
        return SecretSettings.isSecretKey(name) || SECRET_VARIABLE.matcher(name).find();
    }

    /** An argument is a value if it follows an option, as in {@code --password x}, or a name and an equals sign. */
    private List<String> redact(List<String> args) {
        List<String> shown = new ArrayList<>();
        String option = "";
        for (String arg : args) {
            int equals = arg.indexOf('=');
            if (!SecretSettings.isSecretKey(option) && equals > 0 && isName(arg.substring(0, equals))) {
                shown.add(arg.substring(0, equals + 1) + redact(arg.substring(0, equals), arg.substring(equals + 1)));
            } else {
                shown.add(redact(option, arg));
            }
            option = arg.startsWith("-") && equals < 0 ? arg : "";
        }
        return shown;
    }

    private static boolean isName(String text) {
        return text.matches("[\\w.-]+");
    }

    private String redact(String key, String value) {
        return redact(SecretSettings.isSecretKey(key), value);
    }

    private String redact(boolean isSecret, String value) {
        List<String> embedded = SecretSettings.embeddedIn(value);
        secrets.addAll(embedded);
        if (isSecret && !value.isEmpty()) {
            secrets.add(value.strip());
            return SecretSettings.HIDDEN;
        }
        return replace(value, embedded);
    }

    private static String replace(String text, List<String> secrets) {
        String masked = text;
        // The longest first, because it may contain another.
        for (String secret : secrets.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            masked = masked.replace(secret, SecretSettings.HIDDEN);
        }
        return masked;
    }
}
