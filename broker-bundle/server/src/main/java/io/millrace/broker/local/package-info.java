/** Access to partitions, groups and the cluster for other bundles in this process. */
package io.millrace.broker.local;
