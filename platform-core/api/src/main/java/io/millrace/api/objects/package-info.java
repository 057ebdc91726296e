/** Object storage: a bucket of S3 or a compatible service, or a directory. */
@Export
@Version("0.1.0")
package io.millrace.api.objects;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
