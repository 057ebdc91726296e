/**
 * Manages mirrors: the REST routes, and the work of the node with the role {@code mirror}. That node follows the
 * source's topics, settings, group offsets and ACLs, and runs verifications and promotions. The records are copied by
 * each partition's leader.
 */
package io.millrace.broker.mirror.control;
