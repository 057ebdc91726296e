/** Cluster membership, replicated values and leader election for cluster-wide roles. */
@Export
@Version("0.2.0")
package io.millrace.api.cluster;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
