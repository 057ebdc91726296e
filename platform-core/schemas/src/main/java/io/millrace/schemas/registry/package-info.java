/**
 * The registry's rules, without threads, clocks or I/O. A command reads the {@link
 * io.millrace.schemas.registry.RegistryState} and returns the changes to append to the log. Only replaying the log
 * changes the state.
 */
package io.millrace.schemas.registry;
