/** Access to the plugins' converters for reading and writing record keys and values. */
@Export
@Version("0.2.0")
package io.millrace.api.record;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
