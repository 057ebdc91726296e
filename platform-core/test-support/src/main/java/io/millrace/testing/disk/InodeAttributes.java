package io.millrace.testing.disk;

import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/** The attributes of an {@link Inode} at one moment. */
record InodeAttributes(FileTime lastModifiedTime, long size, boolean isDirectory, Object fileKey)
        implements BasicFileAttributes {

    static InodeAttributes of(Inode inode) {
        return new InodeAttributes(
                FileTime.fromMillis(inode.modifiedAt), inode.size(), inode instanceof DirectoryInode, inode);
    }

    @Override
    public FileTime lastAccessTime() {
        return lastModifiedTime;
    }

    @Override
    public FileTime creationTime() {
        return lastModifiedTime;
    }

    @Override
    public boolean isRegularFile() {
        return !isDirectory;
    }

    @Override
    public boolean isSymbolicLink() {
        return false;
    }

    @Override
    public boolean isOther() {
        return false;
    }
}
