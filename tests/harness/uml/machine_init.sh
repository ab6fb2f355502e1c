#!/bin/bash
# Process 1 of a machine of the lab (machines.py): what an init system would do, then Corosync and the cluster manager.
# LAB_* come from the kernel's command line; /lab is the machine's folder outside.
set -eu

export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C PCMK_logfacility=none

mount -t sysfs sysfs /sys
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs tmpfs /tmp
mkdir -p /dev/shm /dev/pts /run/lock /run/resource-agents /run/power
mount -t tmpfs tmpfs /dev/shm
mount -t devpts devpts /dev/pts
ln -sfn /proc/self/fd /dev/fd
ln -sfn /proc/self/mounts /etc/mtab
if [ -n "${LAB_STAGE:-}" ]; then
    mkdir -p /stage
    mount -t hostfs -o "ro,$LAB_STAGE/usr" stage /stage
    modprobe overlay
    mount -t overlay -o ro,lowerdir=/stage:/usr overlay /usr
fi
# These can be read and written from outside, and logs outlive a power cut.
mount --bind /lab/var-log /var/log
mount --bind /lab/srv /srv
mount --bind /lab/etc-corosync /etc/corosync
install -d -o hacluster -g haclient -m 0770 /var/log/pacemaker

/lib/systemd/systemd-udevd --daemon
udevadm trigger --action=add

hostname "$LAB_NODE"
echo "$LAB_NODE" >/etc/hostname
cp /lab/hosts /etc/hosts
ip link set lo up
ip addr add "$LAB_ADDRESS/24" dev vec0
ip link set vec0 up

/lab/node_shell --serve &
# The power switch listens outside.
socat UNIX-LISTEN:/run/power/socket,fork "TCP:$LAB_POWER" &

# Waits for every child, adopted ones included.
reap() { while true; do wait; sleep 1; done; }

[ "${LAB_CLUSTER:-yes}" = yes ] || reap

corosync -f &
(
    until corosync-cmapctl runtime.config.totem.token >/dev/null 2>&1; do sleep 0.1; done
    # A test's replacement for the units that start before the manager. It may export variables.
    # shellcheck source=/dev/null
    [ ! -e /srv/before-manager ] || . /srv/before-manager
    # As `Restart=on-failure`, `RestartSec=1s` and exit code 100 (do not restart) of the unit.
    while true; do
        code=0
        pacemakerd || code=$?
        [ "$code" -ne 0 ] && [ "$code" -ne 100 ] || break
        echo "pacemakerd ended with $code, starting it again"
        sleep 1
    done
) &
reap
