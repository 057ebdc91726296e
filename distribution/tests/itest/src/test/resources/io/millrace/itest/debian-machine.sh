#!/bin/sh
# In namespaces of its own: a machine that begins as this one is, and whose changes are in memory and gone with it. It has no network but its loopback.
# Arguments: an empty folder, and a Java 25. It is there until the standard input ends.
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

# Images for containers forbid services by it.
rm -f usr/sbin/policy-rc.d

# Where Java is may be nobody else's to see, such as somebody's home.
mkdir -p usr/lib/jvm/of-this-machine
mount --bind "$2" usr/lib/jvm/of-this-machine
mkdir -p tmp/java/DEBIAN
printf '%s\n' 'Package: java-of-this-machine' 'Version: 25' 'Architecture: all' 'Provides: java25-runtime-headless' 'Maintainer: none <none@localhost>' \
    'Description: stands for the Java that is there' > tmp/java/DEBIAN/control
chroot . dpkg-deb --build /tmp/java /tmp/java.deb
chroot . dpkg --install /tmp/java.deb

echo ready
cat > tmp/input
