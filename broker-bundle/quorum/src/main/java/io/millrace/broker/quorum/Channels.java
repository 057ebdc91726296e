package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Opens files, as {@link FileChannel#open} does; another disk can be put in its place. */
@FunctionalInterface
interface Channels {

    FileChannel open(Path file, OpenOption... options) throws IOException;
}
