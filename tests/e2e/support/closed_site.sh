#!/bin/sh
# Becomes a control machine without a network: run it with `unshare --net --mount`, and enter it with nsenter.
# It has only a loopback interface. Its podman starts empty, with the storage below the directory $1.
set -eu
ip link set lo up
mkdir -p "$1/storage" "$1/sys"
mount --bind "$1/storage" /var/lib/containers
for folder in /run/containers /run/libpod /run/netns /etc/containers/networks /dev/shm; do
    mkdir -p $folder
    mount -t tmpfs tmpfs $folder
done
# /sys must list the interfaces of this namespace.
mount -t sysfs sysfs "$1/sys"
mount --rbind /sys/fs/cgroup "$1/sys/fs/cgroup"
mount --move "$1/sys" /sys
echo ready
exec cat
