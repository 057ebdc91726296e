/** A job as the engine drives it: the topics it reads and keeps, and the tasks that do its work, whatever they are made of. */
@Export
@Version("0.1.0")
package io.millrace.streams.flow;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
