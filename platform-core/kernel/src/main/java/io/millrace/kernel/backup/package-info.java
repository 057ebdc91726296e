/** Serves consistent snapshots of the cluster to {@code millrace backup}, and runs the scheduled backups. */
package io.millrace.kernel.backup;
