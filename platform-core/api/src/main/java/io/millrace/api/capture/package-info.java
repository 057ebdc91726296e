/** What SQL sources and their connectors offer each other. */
@Export
@Version("0.1.0")
package io.millrace.api.capture;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
