package io.millrace.hosted.task;

/** Why a program has ended, as people read it: Kafka Streams puts whole stack traces into its messages. */
public final class Failure extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final String TRACE = ", stacktrace=";

    public Failure(Throwable cause) {
        super(line(cause), cause);
    }

    /** What happened and, if that does not say it, what the user's code threw. */
    public static String line(Throwable failure) {
        String said = said(failure);
        Throwable deepest = failure;
        while (deepest.getCause() != null) {
            deepest = deepest.getCause();
        }
        String reason = said(deepest);
        return said.contains(reason) ? said : said + ": " + reason;
    }

    private static String said(Throwable failure) {
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.toString();
        }
        int trace = message.indexOf(TRACE);
        return (trace < 0 ? message : message.substring(0, trace)).lines().findFirst().orElse("").strip();
    }
}
