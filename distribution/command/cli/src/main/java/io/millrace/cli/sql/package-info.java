/** The parts of {@code millrace sql} that do not talk to a node: splitting scripts, printing results, editing lines. */
package io.millrace.cli.sql;
