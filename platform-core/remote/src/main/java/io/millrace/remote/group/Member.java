package io.millrace.remote.group;

import io.millrace.api.cluster.SharedWork.Part;
import java.util.Set;

/**
 * The metadata that a member sends in its JoinGroup request. The component names are sent as JSON.
 *
 * @param id      the node's id in the group, or -1 if it has none yet
 * @param http    the address of its REST API, {@code host:port}
 * @param machine its host name, needed to interpret a loopback address
 * @param configs the topic from which it reads connector configurations
 * @param works   whether it is ready to run parts; a member that is still starting takes none from others
 * @param own     the parts assigned to it
 * @param ending  the parts that were revoked from it and are still stopping
 */
record Member(int id, String http, String machine, String configs, boolean works, Set<Part> own, Set<Part> ending) {}
