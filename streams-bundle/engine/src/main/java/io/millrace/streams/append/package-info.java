/** A Kafka producer that appends to the logs of its own process, for the platform's own bundles. */
@Export
@Version("0.1.0")
package io.millrace.streams.append;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
