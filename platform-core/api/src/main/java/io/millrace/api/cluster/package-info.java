/** What the nodes of a cluster know together, and which of them does what is to be done once. */
@Export
@Version("0.2.0")
package io.millrace.api.cluster;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
