/** A light, steady load on each feature of a secured cluster, with an exact check of its results. */
package io.millrace.itest.workload;
