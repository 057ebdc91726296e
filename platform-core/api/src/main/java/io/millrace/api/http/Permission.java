package io.millrace.api.http;

/** What the caller of a route needs on a secured node. */
public enum Permission {
    /** No authentication. */
    NONE(null),
    /** Any authenticated user. The route applies that user's ACLs on topics and groups. */
    AUTHENTICATED(null),
    /** Read status and metrics. */
    VIEW("DESCRIBE"),
    /** As {@link #VIEW}. Without {@link #VIEW_CONFIGS} as well, the call {@link HttpCall#isRestricted is restricted}. */
    VIEW_DETAILS("DESCRIBE"),
    /** Read configurations, which may contain passwords, and details of failed records. */
    VIEW_CONFIGS("DESCRIBE_CONFIGS"),
    /** Create, change and stop connectors and jobs, which can access all topics. */
    OPERATE("ALTER_CONFIGS"),
    /** Install code and manage users. */
    ADMINISTER("ALTER");

    private final String operation;

    Permission(String operation) {
        this.operation = operation;
    }

    /** Returns the ACL operation on the cluster, such as {@code DESCRIBE_CONFIGS}; null if no ACL is needed. */
    public String operation() {
        return operation;
    }
}
