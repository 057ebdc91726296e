/** Settings of the running node: addresses, the data directory, and those that can change without a restart. */
package io.millrace.broker.settings;
