package io.millrace.api.broker;

/**
 * The caller on whose behalf an in-process client acts. The broker matches ACL hosts against the caller's address,
 * because the client's own is always the loopback address.
 *
 * @param principal as ACLs name it, such as {@code User:ann}
 * @param host      the caller's address, without spaces; empty if there is no external caller
 */
public record Identity(String principal, String host) {

    /** No principal type starts with this, so a node that does not know the format grants nothing. */
    private static final String HOST_MARK = "@";

    public Identity {
        if (host.indexOf(' ') >= 0) {
            throw new IllegalArgumentException("'" + host + "' is not an address");
        }
    }

    /** The inverse of {@link #login}. */
    public static Identity parse(String login) {
        int space = login.indexOf(' ');
        return login.startsWith(HOST_MARK) && space > 0
                ? new Identity(login.substring(space + 1), login.substring(HOST_MARK.length(), space))
                : new Identity(login, "");
    }

    /** Returns the encoded identity to pass to {@link Broker#clientSettings}. */
    public String login() {
        return host.isEmpty() ? principal : HOST_MARK + host + " " + principal;
    }
}
