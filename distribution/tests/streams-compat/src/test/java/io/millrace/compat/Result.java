package io.millrace.compat;

/**
 * The result of one of Kafka's tests. Each invocation of a parameterized test has its own.
 *
 * @param testClass the simple name of the class
 * @param detail    the unsupported feature or the failure
 */
record Result(String testClass, String method, Outcome outcome, String detail) {

    enum Outcome {
        /** The test passed, and Millrace's engine or one of its stores ran. */
        PASSED,
        FAILED,
        /** A job with the test's topology and settings would run on Kafka Streams. */
        UNSUPPORTED,
        /** The test passed or was skipped without running Millrace's code. */
        NOT_REACHED
    }

    static Result parse(String line) {
        String[] fields = line.split("\t", -1);
        return new Result(fields[0], fields[1], Outcome.valueOf(fields[2]), fields[3]);
    }

    static String simpleName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    String toLine() {
        return String.join("\t", testClass, method, outcome.name(), detail.replaceAll("\\s+", " "));
    }

    String name() {
        return testClass + "#" + method;
    }
}
