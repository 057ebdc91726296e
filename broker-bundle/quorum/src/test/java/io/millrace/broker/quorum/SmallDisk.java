package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A disk with limited free space, shared by all files. A write that does not fit is partial. */
final class SmallDisk implements FileOpener {

    final AtomicLong freeBytes;
    volatile boolean isSyncBroken;
    /** An fsync blocks until this completes. */
    volatile CompletableFuture<Void> sync = CompletableFuture.completedFuture(null);

    SmallDisk(long freeBytes) {
        this.freeBytes = new AtomicLong(freeBytes);
    }

    @Override
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        return new Limited(FileChannel.open(file, options));
    }

    private final class Limited extends FileChannel {
        private final FileChannel file;

        Limited(FileChannel file) {
            this.file = file;
        }

        @Override
        public int write(ByteBuffer from) throws IOException {
            if (freeBytes.get() == 0) {
                throw new IOException("No space left on device");
            }
            int size = (int) Math.min(freeBytes.get(), from.remaining());
            freeBytes.addAndGet(-size);
            file.write(from.slice(from.position(), size));
            from.position(from.position() + size);
            return size;
        }

        @Override
        public void force(boolean metaData) throws IOException {
            sync.join();
            if (isSyncBroken) {
                throw new IOException("Input/output error");
            }
            file.force(metaData);
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            file.truncate(size);
            return this;
        }

        @Override
        public long position() throws IOException {
            return file.position();
        }

        @Override
        public FileChannel position(long next) throws IOException {
            file.position(next);
            return this;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        protected void implCloseChannel() throws IOException {
            file.close();
        }

        @Override
        public int read(ByteBuffer to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long read(ByteBuffer[] to, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long write(ByteBuffer[] from, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferTo(long from, long count, WritableByteChannel target) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferFrom(ReadableByteChannel source, long from, long count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int read(ByteBuffer to, long from) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int write(ByteBuffer from, long to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MappedByteBuffer map(MapMode mode, long from, long size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock lock(long from, long size, boolean isShared) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock tryLock(long from, long size, boolean isShared) {
            throw new UnsupportedOperationException();
        }
    }
}
