package io.millrace.kernel.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.io.input.ProxyInputStream;

/**
 * The regular files of a tar stream. Links and devices are skipped, because no plugin needs them. Adds the checks that
 * Commons Compress lacks: of checksums, truncated headers, the size of extended headers, and absolute long names.
 */
final class TarEntries extends TarArchiveInputStream {

    /** A long name of 64 KiB and its headers. */
    private static final int MAX_HEADER_BYTES = 66 * 1024;

    private static final Pattern ABSOLUTE_NAME = Pattern.compile("(?:\\A|(?m:^)\\d+ path=)(/[^\\x00\\n]*)");

    /** Limits what the library reads between two files, all of which it keeps in memory. */
    private static final class HeaderLimit extends ProxyInputStream {

        private long remaining;

        HeaderLimit(InputStream in) {
            super(in);
        }

        @Override
        protected void afterRead(int count) throws IOException {
            remaining -= Math.max(0, count);
            if (remaining < 0) {
                throw new IOException("the headers of a file exceed " + MAX_HEADER_BYTES + " bytes");
            }
        }
    }

    private final String archive;
    private final HeaderLimit limit;
    private final ByteArrayOutputStream longNames = new ByteArrayOutputStream();

    TarEntries(String archive, InputStream in) {
        HeaderLimit limited = new HeaderLimit(in);
        super(limited, TarConstants.DEFAULT_RCDSIZE, TarConstants.DEFAULT_RCDSIZE, UTF_8.name(), true);
        this.archive = archive;
        this.limit = limited;
    }

    /** Returns the next file's name, or null at the end. The caller must read the file's {@link #content} whole. */
    String nextFile(Budget budget) throws IOException {
        for (TarArchiveEntry entry = next(); entry != null; entry = next()) {
            byte type = entry.getLinkFlag();
            if (type == TarConstants.LF_NORMAL || type == TarConstants.LF_OLDNORM || type == TarConstants.LF_CONTIG) {
                // The library removes the leading slash.
                Matcher absolute = ABSOLUTE_NAME.matcher(longNames.toString(UTF_8));
                return absolute.find() ? absolute.group(1) : entry.getName();
            }
            budget.copy(this, OutputStream.nullOutputStream());
        }
        return null;
    }

    /** A caller that used this class as a stream would load the library whether or not it gets a tar archive. */
    InputStream content() {
        return this;
    }

    private TarArchiveEntry next() throws IOException {
        longNames.reset();
        limit.remaining = MAX_HEADER_BYTES;
        try {
            return getNextEntry();
        } catch (IOException | RuntimeException e) {
            throw corrupt(e);
        } finally {
            limit.remaining = Long.MAX_VALUE;
        }
    }

    @Override
    protected byte[] readRecord() throws IOException {
        long start = getBytesRead();
        byte[] header = super.readRecord();
        if (isAtEOF()) {
            return header;
        } else if (header == null && getBytesRead() > start) {
            throw new EOFException("a header is truncated");
        } else if (!isEOFRecord(header) && !TarUtils.verifyCheckSum(header)) {
            throw new ArchiveException(
                    archive + ": a tar header fails its checksum; the file is corrupt, download it again");
        }
        return header;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        try {
            int count = super.read(buffer, offset, length);
            if (count > 0
                    && (getCurrentEntry().isGNULongNameEntry()
                            || getCurrentEntry().isPaxHeader())) {
                longNames.write(buffer, offset, count);
            }
            return count;
        } catch (IOException e) {
            throw corrupt(e);
        }
    }

    private ArchiveException corrupt(Exception cause) {
        return cause instanceof ArchiveException known ? known : PluginArchive.corruptTar(archive, cause);
    }
}
