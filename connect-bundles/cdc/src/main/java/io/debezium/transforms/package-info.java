/** Replacements for Debezium classes of the same name. */
package io.debezium.transforms;
