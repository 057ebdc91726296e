/** Classes that replace Debezium classes of this package or need their package-private members. */
package io.debezium.connector.postgresql;
