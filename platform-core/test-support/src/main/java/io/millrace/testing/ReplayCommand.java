package io.millrace.testing;

import static java.util.stream.Collectors.joining;

import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The shell command that runs one test again as this build ran it.
 *
 * @param module  the module's directory, relative to the project's root
 * @param suite   the Maven profile, which sets the sizes of the tests; empty in the gate
 * @param seed    see {@link Seed}
 * @param options see {@link #options(String, Properties)}
 */
record ReplayCommand(String module, String suite, long seed, String options) {

    private static final Pattern DEFINITION = Pattern.compile("(?:^|\\s)-D([^\\s=]+)");

    private static final Set<String> SET_BY_REPLAY =
            Set.of("seed", "test", "it.test", "skipLint", "skipUnitTests", "surefire.failIfNoSpecifiedTests");

    /**
     * Returns the other {@code -D} options of Maven's command line as shell words, each after a space. The command line
     * has lost its quotes, so the values come from the properties.
     */
    static String options(String commandLine, Properties properties) {
        return DEFINITION
                .matcher(commandLine)
                .results()
                .map(definition -> definition.group(1))
                .distinct()
                .filter(name -> !SET_BY_REPLAY.contains(name) && properties.containsKey(name))
                .map(name -> " -D" + name + "=" + quote(properties.getProperty(name)))
                .collect(joining());
    }

    /** @param method null for the whole class */
    String of(String className, String method) {
        String simpleName = className.substring(className.lastIndexOf('.') + 1);
        String outerName = simpleName.split("\\$", -1)[0];
        boolean integration = outerName.endsWith("IT") || outerName.endsWith("Benchmark");
        String test = quote(simpleName + (method == null ? "" : "#" + method));
        return "./mvnw " + (integration ? "verify" : "package") + (suite.isEmpty() ? "" : " -P" + suite)
                + " -pl " + module + " -am -DskipLint -Dseed=" + seed + options
                + (integration
                        ? " -DskipUnitTests -Dit.test=" + test
                        : " -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + test);
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
