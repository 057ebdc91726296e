package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Opens files like {@link FileChannel#open}. Tests substitute a faulty disk. */
@FunctionalInterface
interface FileOpener {

    FileChannel open(Path file, OpenOption... options) throws IOException;
}
