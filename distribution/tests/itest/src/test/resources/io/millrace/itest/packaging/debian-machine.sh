#!/bin/sh
# Runs in private namespaces: a copy of this machine whose changes stay in memory. Its only network interface is loopback.
# Arguments: an empty directory and a Java 25 home. The machine exists until standard input is closed.
set -e
mount -t tmpfs none "$1"
mkdir "$1/changes" "$1/work" "$1/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/changes,workdir=$1/work" "$1/root"
cd "$1/root"
mount -t proc proc proc
mount --rbind /dev dev
mount -t tmpfs -o mode=1777 none tmp
mount -t tmpfs -o mode=755 none run
ip link set lo up

# Container images use this file to prevent services from starting.
rm -f usr/sbin/policy-rc.d

# The Java home may be unreadable for other users, for example inside a home directory.
mkdir -p usr/lib/jvm/of-this-machine
mount --bind "$2" usr/lib/jvm/of-this-machine
mkdir -p tmp/java/DEBIAN
printf '%s\n' 'Package: java-of-this-machine' 'Version: 25' 'Architecture: all' 'Provides: java25-runtime-headless' 'Maintainer: none <none@localhost>' \
    'Description: stands for the Java that is there' > tmp/java/DEBIAN/control
chroot . dpkg-deb --build /tmp/java /tmp/java.deb
chroot . dpkg --install /tmp/java.deb

echo ready
cat > tmp/input
