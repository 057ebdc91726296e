/** Test support for all modules, not shipped: the seed, the suites, and the handling of skips and failures. */
package io.millrace.testing;
