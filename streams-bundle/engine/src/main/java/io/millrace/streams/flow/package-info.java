/** The engine's view of a job, whichever API it is written in: its source topics, internal topics and tasks. */
@Export
@Version("0.1.0")
package io.millrace.streams.flow;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
