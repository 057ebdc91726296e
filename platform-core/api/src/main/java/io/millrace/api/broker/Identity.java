package io.millrace.api.broker;

/**
 * Whom a client in this process works for, and where that caller is. The broker applies ACL hosts to that address
 * instead of the client's own, which is always the loopback address.
 *
 * @param principal as ACLs name it, such as {@code User:ann}
 * @param host      the caller's address, without spaces; empty if the client works for nobody outside the process
 */
public record Identity(String principal, String host) {

    /** No principal type begins with it, so a node that does not know this form grants nothing. */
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

    /** What to pass to {@link Broker#clientSettings}. */
    public String login() {
        return host.isEmpty() ? principal : HOST_MARK + host + " " + principal;
    }
}
