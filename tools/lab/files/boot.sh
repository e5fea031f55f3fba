#!/bin/sh
# Turns new namespaces into a node, and starts its systemd. Runs in the node's folder.
# usage: boot.sh NAME COMMAND...     COMMAND starts systemd without the capabilities that reach the machine
set -e
hostname "$1"
shift
mount -t overlay overlay -o lowerdir=base,upperdir=upper,workdir=work root
cd root

mount -t tmpfs -o mode=755 dev dev
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
mount -t tmpfs -o mode=1777 shm dev/shm
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ln -s /proc/self/fd/0 dev/stdin
ln -s /proc/self/fd/1 dev/stdout
ln -s /proc/self/fd/2 dev/stderr
mknod -m 666 dev/null c 1 3
mknod -m 666 dev/zero c 1 5
mknod -m 666 dev/full c 1 7
mknod -m 666 dev/random c 1 8
mknod -m 666 dev/urandom c 1 9
mknod -m 666 dev/tty c 5 0

# The kernel is the machine's: a node cannot change its settings or reset it, and does not see its load.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
[ ! -e proc/sysrq-trigger ] || mount --bind dev/null proc/sysrq-trigger
echo '0.10 0.10 0.10 1/100 1' >dev/.loadavg
mount --bind dev/.loadavg proc/loadavg
cat /proc/sys/kernel/random/uuid >dev/.boot_id
mount --bind dev/.boot_id proc/sys/kernel/random/boot_id
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup

mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=1777 tmp tmp
mkdir run/pdu run/lock
mount --bind ../../../pdu run/pdu
mount --rbind ../../../san mnt/san

mkdir -p .old
pivot_root . .old
cd /
umount -l /.old
rmdir /.old
exec "$@" /lib/systemd/systemd --log-target=journal </dev/null >/dev/null 2>&1
