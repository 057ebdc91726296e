/**
 * A REST proxy compatible with Confluent's: the v3 routes for records, topics and groups, and all v2 routes that need
 * no schema registry.
 */
package io.millrace.proxy;
