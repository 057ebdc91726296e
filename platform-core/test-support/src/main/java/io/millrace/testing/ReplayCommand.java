package io.millrace.testing;

/**
 * The shell command that runs one test again as this build ran it.
 *
 * @param module  the module's directory, relative to the project's root
 * @param suite   the Maven profile, which sets the sizes of the tests; empty in the gate
 * @param seed    see {@link Seed}
 */
record ReplayCommand(String module, String suite, long seed) {

    /** @param method null for the whole class */
    String of(String className, String method) {
        String simpleName = className.substring(className.lastIndexOf('.') + 1);
        boolean integration = simpleName.split("\\$", -1)[0].endsWith("IT");
        String test = "'" + simpleName + (method == null ? "" : "#" + method) + "'";
        return "./mvnw " + (integration ? "verify" : "package") + (suite.isEmpty() ? "" : " -P" + suite)
                + " -pl " + module + " -am -DskipLint -Dseed=" + seed
                + (integration
                        ? " -DskipUnitTests -Dit.test=" + test
                        : " -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + test);
    }
}
