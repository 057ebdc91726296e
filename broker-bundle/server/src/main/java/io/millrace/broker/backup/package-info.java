/** The broker's share of backups: it pins and copies remote segments, and reads its own formats in a backup. */
package io.millrace.broker.backup;
