/** Shared by the tests of all modules, and not shipped: the seed, the suites, and the handling of skips and failures. */
package io.millrace.testing;
