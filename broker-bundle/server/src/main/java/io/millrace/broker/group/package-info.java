/** Groups of all types and their committed offsets. {@code GroupShard} decides, {@code GroupCoordinator} serves. */
package io.millrace.broker.group;
