package io.millrace.testing.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** An open file or directory of a {@link SimulatedDisk}. */
final class SimulatedChannel extends FileChannel {

    private final SimulatedFileSystem fileSystem;
    private final SimulatedDisk disk;
    private final Inode inode;
    private final boolean syncsEachWrite;
    private final boolean appends;
    private long position;

    SimulatedChannel(SimulatedFileSystem fileSystem, Inode inode, Set<? extends OpenOption> options) {
        this.fileSystem = fileSystem;
        this.disk = fileSystem.disk;
        this.inode = inode;
        this.syncsEachWrite = options.contains(StandardOpenOption.DSYNC) || options.contains(StandardOpenOption.SYNC);
        this.appends = options.contains(StandardOpenOption.APPEND);
    }

    private Inode inode() throws IOException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        disk.root(fileSystem);
        return inode;
    }

    @Override
    public int read(ByteBuffer target, long from) throws IOException {
        synchronized (disk) {
            return ((FileInode) inode()).read(target, from);
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = read(target, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        synchronized (disk) {
            int count = ((FileInode) inode()).write(source, Math.toIntExact(at));
            inode.modifiedAt = disk.now();
            disk.changed();
            if (syncsEachWrite) {
                inode.sync();
            }
            return count;
        }
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        position = appends ? size() : position;
        int count = write(source, position);
        position += count;
        return count;
    }

    @Override
    public long size() throws IOException {
        synchronized (disk) {
            return inode().size();
        }
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        synchronized (disk) {
            position = Math.min(position, size);
            if (size < size()) {
                ((FileInode) inode).truncate((int) size);
                inode.modifiedAt = disk.now();
                disk.changed();
            }
            return this;
        }
    }

    @Override
    public void force(boolean metadata) throws IOException {
        synchronized (disk) {
            inode().sync();
            disk.changed();
        }
    }

    @Override
    public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(size() - from, 0, Math.clamp(count, 0, Integer.MAX_VALUE)));
        read(bytes, from);
        return target.write(bytes.flip());
    }

    /** Always succeeds, because only one process at a time has the disk mounted. */
    @Override
    public FileLock tryLock(long from, long size, boolean shared) {
        return new FileLock(this, from, size, shared) {
            @Override
            public boolean isValid() {
                return isOpen();
            }

            @Override
            public void release() {}
        };
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    protected void implCloseChannel() {}

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long from, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long from, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }
}
