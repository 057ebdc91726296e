/**
 * Fixes for Debezium's MariaDB and MySQL connectors. These classes are defined in a child of the plugin's class loader,
 * so they see the plugin's Debezium, and only the public members of our other packages.
 */
package io.millrace.cdc.binlog.hook;
