/** Stops a job that fills the heap before the node runs out of memory. For use by the platform's own bundles. */
@Export
@Version("0.1.0")
package io.millrace.streams.heap;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
