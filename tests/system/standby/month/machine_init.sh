#!/bin/bash
# Process 1 of a node with a real mirror. Unlike the lab's usual one, it leaves /etc and /var/log as the last boot left them.
set -eu

export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 HOME=/root TERM=dumb DEBIAN_FRONTEND=noninteractive

mount -t sysfs sysfs /sys
if [ ! -e /var/lib/lab-has-booted ]; then
    echo "$LAB_NODE" >/etc/hostname
    rm -f /etc/machine-id /usr/sbin/policy-rc.d
    systemd-machine-id-setup
    systemctl --root=/ --quiet mask getty.target systemd-logind.service
    touch /var/lib/lab-has-booted
fi
ip address add "$LAB_ADDRESS/24" dev vec0
ip link set vec0 up
ln -s ubdb /dev/sdb
ln -s ubdd /dev/sdc
setsid socat UNIX-LISTEN:/power/socket,fork,unlink-early "TCP:$LAB_POWER" &
setsid /lab/node_shell --serve &
exec /lib/systemd/systemd
