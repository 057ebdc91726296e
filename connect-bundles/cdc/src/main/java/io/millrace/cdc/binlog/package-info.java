/** CDC for MariaDB and MySQL. The binlog is read by Debezium's own connectors, which the user installs. */
package io.millrace.cdc.binlog;
