/** Free local ports for servers that must know their port before they bind it. */
@Export
@Version("0.1.0")
package io.millrace.api.port;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
