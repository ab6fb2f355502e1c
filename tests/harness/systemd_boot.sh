#!/bin/bash
# Boots systemd as process 1 of the root file system $1, in the namespaces that its caller has made. It is node number $2,
# with that address in 10.99.9.0/24 on a cable whose other end is loose. Further arguments are further addresses.
set -eu
root=$1 number=$2
ip link set lo up
ip link add eth0 address "02:00:00:00:00:0$number" type veth peer name "plug$number"
ip link set "plug$number" up
for address in "10.99.9.$number/24" "${@:3}"; do ip addr add "$address" dev eth0; done
ip link set eth0 up
hostname "node$number"
echo "node$number" >"$root/etc/hostname"
mount -t proc proc "$root/proc"
# sbd resets its machine through this file, which would reset the host.
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null "$root/proc/sysrq-trigger"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
# sbd enables SysRq through this file, which would change the host's setting.
if [ -e /proc/sys/kernel/sysrq ]; then
    echo 0 >"$root/run/sysrq"
    mount --bind "$root/run/sysrq" "$root/proc/sys/kernel/sysrq"
fi
# Docker and libvirt change settings of the kernel. Only those of the network belong to this machine.
if [ -d "$root/etc/docker" ] || [ -d "$root/etc/libvirt" ]; then
    mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
    mount --rbind "$root/proc/sys" "$root/proc/sys"
    mount -o remount,bind,ro "$root/proc/sys"
fi
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
for device in null zero full random urandom tty; do
    touch "$root/dev/$device"
    mount --bind /dev/$device "$root/dev/$device"
done
mkdir "$root/dev/shm" "$root/dev/pts"
mount -t tmpfs tmpfs "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
cd "$root"
mkdir -p .outside
pivot_root . .outside
exec env -i container=systole-test PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -c \
    'umount -l /.outside; exec /lib/systemd/systemd --unit=multi-user.target --show-status=no' <dev/null >dev/null 2>&1
