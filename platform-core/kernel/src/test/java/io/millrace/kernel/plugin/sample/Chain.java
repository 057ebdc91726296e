package io.millrace.kernel.plugin.sample;

/** A record of a plugin whose component is of the plugin, too. */
public record Chain(Chain next) {}
