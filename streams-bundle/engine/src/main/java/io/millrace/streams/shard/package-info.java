/** Splits jobs into shards and assigns the shards to nodes. Uses no threads, clocks or sockets. */
package io.millrace.streams.shard;
