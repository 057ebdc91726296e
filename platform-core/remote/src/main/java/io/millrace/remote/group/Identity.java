package io.millrace.remote.group;

/**
 * This node's identity in the group.
 *
 * @param clientId unique to this node and stable across restarts
 * @param http     the advertised address of its REST API, {@code host:port}
 * @param hostName  the host name
 */
public record Identity(String clientId, String http, String hostName) {}
