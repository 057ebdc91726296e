/** An in-process Kafka producer that appends directly to the local logs. For use by the platform's own bundles. */
@Export
@Version("0.1.0")
package io.millrace.streams.append;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
