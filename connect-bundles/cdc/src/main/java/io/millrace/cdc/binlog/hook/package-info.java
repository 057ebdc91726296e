/**
 * Corrections to Debezium's connectors for MariaDB and MySQL. These classes are defined in a child of the plugin's class loader, so they see the plugin's Debezium
 * and only public members of the other packages.
 */
package io.millrace.cdc.binlog.hook;
