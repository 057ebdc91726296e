/** Serves consistent snapshots of the cluster to {@code millrace backup}. */
package io.millrace.kernel.backup;
