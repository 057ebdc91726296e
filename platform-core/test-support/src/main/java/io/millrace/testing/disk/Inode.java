package io.millrace.testing.disk;

import java.util.random.RandomGenerator;

/** A file or directory of a {@link SimulatedDisk}, guarded by the disk's monitor. */
abstract sealed class Inode permits FileInode, DirectoryInode {

    long modifiedAt;

    abstract int size();

    abstract void sync();

    abstract void losePower(RandomGenerator random);

    abstract Inode copy();
}
