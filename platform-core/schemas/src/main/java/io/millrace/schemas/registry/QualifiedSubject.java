package io.millrace.schemas.registry;

/**
 * A subject with its context, written {@code :.CONTEXT:NAME}. Each context has its own subjects, ids and settings.
 *
 * @param context the prefix of the context's subjects, such as {@code :.eu:}; empty for the default context
 * @param name empty for the context itself
 */
public record QualifiedSubject(String context, String name) {

    public static final String DEFAULT_CONTEXT = "";
    /** Names the default context explicitly. Only so can a browser name the subjects "." and "..". */
    public static final String DEFAULT_PREFIX = ":.:";
    /** Has no subjects. Its settings apply to all contexts. */
    static final String GLOBAL_CONTEXT = ":.__GLOBAL:";

    private static final int MAX_LENGTH = 1000;

    public static QualifiedSubject parse(String subject) {
        int start = 0;
        while (subject.startsWith(DEFAULT_PREFIX, start)) {
            start += DEFAULT_PREFIX.length();
        }
        String text = subject.substring(start);
        if (!isQualified(text)) {
            return new QualifiedSubject(DEFAULT_CONTEXT, text);
        }
        int end = text.indexOf(':', 1) + 1;
        return end == 0 ? parse(text + ":") : new QualifiedSubject(text.substring(0, end), text.substring(end));
    }

    public static boolean isQualified(String subject) {
        return subject.startsWith(":.");
    }

    /** Returns the subject as it is stored. Unless it is qualified, it is in the context of {@code parent}. */
    public static String resolve(String parent, String subject) {
        return isQualified(subject) ? parse(subject).toString() : parse(parent).context() + subject;
    }

    /** Returns the name of a context in the REST API, such as {@code .eu} or {@code .}. */
    public static String contextName(String context) {
        return context.isEmpty() ? "." : context.substring(1, context.length() - 1);
    }

    /** The inverse of {@link #contextName}. The dot and the colons are optional. */
    public static String contextOf(String contextName) {
        String bare = contextName.replaceAll("^:?\\.?|:$", "");
        if (bare.contains(":")) {
            throw new RegistryException(ErrorCode.INVALID_SUBJECT, "context " + contextName + " must have no colon");
        }
        return bare.isEmpty() ? DEFAULT_CONTEXT : ":." + bare + ":";
    }

    public boolean isContext() {
        return name.isEmpty();
    }

    /** @throws RegistryException unless it can have versions */
    void checkSubject() {
        checkScope();
        if (isContext() || context.equals(GLOBAL_CONTEXT)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT, "'" + this + "' is not a subject; use NAME or :.CONTEXT:NAME");
        }
    }

    /** @throws RegistryException unless it can have settings */
    void checkScope() {
        String text = toString();
        if ((!isContext() && name.isBlank())
                || text.length() > MAX_LENGTH
                || text.chars().anyMatch(Character::isISOControl)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "a subject must have 1 to " + MAX_LENGTH + " characters and no control characters");
        }
    }

    @Override
    public String toString() {
        return context + name;
    }
}
