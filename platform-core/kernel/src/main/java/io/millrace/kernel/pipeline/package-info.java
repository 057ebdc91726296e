/** Users' objects across the cluster, with their freshness, their history and the first stuck step. */
package io.millrace.kernel.pipeline;
