/** The schema registry as other bundles use it. */
@Export
@Version("0.1.0")
package io.millrace.api.schema;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
