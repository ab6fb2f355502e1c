#!/bin/bash
# Process 1 of a machine of systemd_machines.py: sets up what the lab needs, and then becomes systemd.
# LAB_* come from the kernel's command line; /lab is the machine's folder outside.
set -eu

export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root

mount -t sysfs sysfs /sys
if [ -n "${LAB_STAGE:-}" ]; then
    mkdir -p /stage
    mount -t hostfs -o "ro,$LAB_STAGE/usr" stage /stage
    modprobe overlay
    mount -t overlay -o ro,lowerdir=/stage:/usr overlay /usr
fi
mount --bind /lab/var-log /var/log
install -d -o hacluster -g haclient -m 0770 /var/log/pacemaker
mkdir -p /var/log/corosync

echo "$LAB_NODE" >/etc/hostname
cp /lab/hosts /etc/hosts
: >/etc/resolv.conf
ip addr add "$LAB_ADDRESS/24" dev vec0
ip link set vec0 up
modprobe softdog
ln -s ubdb /dev/sdb
ln -s ubdd /dev/sdc
# A lab can give its machines other disks and network cards.
# shellcheck source=/dev/null
[ ! -e /lab/hardware.sh ] || . /lab/hardware.sh
if [ -x /usr/sbin/drbdadm ]; then
    # The power switch listens outside.
    setsid socat UNIX-LISTEN:/power.socket,fork,unlink-early "TCP:$LAB_POWER" &
else
    mount --bind /lab/srv /srv
fi
if [ -d /etc/postgresql ]; then
    # A test enables the services that it needs.
    if [ ! -e /etc/lab-has-booted ]; then
        if [ -e /etc/imapd.conf ]; then others=(cyrus-imapd); else others=(mariadb nfs-server rpcbind nginx patroni); fi
        systemctl --root=/ --quiet disable postgresql etcd "${others[@]}"
        touch /etc/lab-has-booted
    fi
    mkdir -p /var/log/nginx /var/log/crmsh
    install -d -m 1775 -g postgres /var/log/postgresql
fi
if [ -d /etc/prometheus ]; then
    if [ ! -e /etc/lab-has-booted ]; then
        # With init scripts, enabling a unit takes half a minute on these machines.
        rm /etc/init.d/*
        # MariaDB would reserve more addresses than user-mode Linux has.
        printf '[mysqld]\ninnodb_buffer_pool_size_max = 128M\n' >/etc/mysql/conf.d/lab.cnf
        systemctl --root=/ --quiet disable apache2 dovecot mariadb nmbd postfix prometheus redis-server samba-ad-dc smbd
        touch /etc/lab-has-booted
    fi
    mkdir -p /var/log/{apache2,samba}
    # The lab's /var/log gives new files to root.
    install -d -m 777 /var/log/redis
    install -m 666 /dev/null /var/log/redis/redis-server.log
fi

unwanted=(apt-daily.timer apt-daily-upgrade.timer getty.target openipmi.service ipmievd.service e2scrub_reap.service
    {exim4,saslauthd,cron}.service exim4-base.timer)
if [ "${LAB_CLUSTER:-yes}" = yes ]; then
    unwanted+=(corosync-qnetd.service)
else
    unwanted+=({corosync,corosync-qdevice,pacemaker,sbd}.service)
fi
for unit in "${unwanted[@]}"; do ln -sf /dev/null "/etc/systemd/system/$unit"; done

setsid /lab/node_shell --serve &
exec /lib/systemd/systemd
