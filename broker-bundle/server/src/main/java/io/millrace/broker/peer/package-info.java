/**
 * The peer protocol: connections between the nodes of a cluster, separate from client connections.
 *
 * <ul>
 *   <li>Connections: {@link PeerServer} (listener and handshake), {@link PeerStream} (framing) and
 *       {@link PeerKeepAlive}. The caller identifies itself and its purpose with a {@link Hello}, and both sides
 *       negotiate {@link ProtocolVersions}.
 *   <li>Requests: {@link Call} lists them, {@link PeerLinks} sends them, and {@link CallServer} serves them.
 *   <li>The Kafka protocol between nodes: {@link KafkaPreamble} and {@link KafkaConnection}.
 *   <li>Authentication: {@link PeerAuthenticator}, and {@link NodeCertificates} for mutual TLS.
 * </ul>
 */
package io.millrace.broker.peer;
