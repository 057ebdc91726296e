/** The files of local checkpoints: their layout, checksums, atomic replacement and removal. */
package io.millrace.streams.local;
