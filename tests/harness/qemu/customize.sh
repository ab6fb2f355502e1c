#!/bin/sh
# Runs in the guests' root: does the work of Debian's installer, and adds the lab's shell. PASSWORD is that of the user admin.
set -eu

echo 'LABEL=system / ext4 errors=remount-ro,noinit_itable 0 1' >/etc/fstab
# Each guest gets its own id and name when it boots.
: >/etc/machine-id
rm -f /etc/hostname /var/lib/dbus/machine-id

# Root has neither a password nor a key.
useradd --create-home --shell /bin/bash --groups sudo admin
echo "admin:$PASSWORD" | chpasswd
mkdir -m 700 /home/admin/.ssh
cd /home/admin/.ssh
ssh-keygen -q -t ed25519 -N '' -C admin -f id_ed25519
cp id_ed25519.pub authorized_keys
sed 's/^/* /' /etc/ssh/ssh_host_ed25519_key.pub >known_hosts
chown -R admin: .

# DRBD must not report the installation to its makers.
sed -i '/usage-count/s/yes/no/' /etc/drbd.d/global_common.conf

# The recipe enables Cyrus where it is needed. The timers would all be due when a saved guest gets the present time.
systemctl disable cyrus-imapd etcd
systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer \
    e2scrub_reap.service getty.target modprobe@drm.service

cat >/etc/systemd/system/lab-shell.service <<'END'
[Unit]
Description=The shell of the tests, on a network card of its own
Wants=sys-subsystem-net-devices-ens5.device
After=sys-subsystem-net-devices-ens5.device

[Service]
Environment=HOME=/root LC_ALL=C.UTF-8
ExecStart=sh -ec 'ip address add ${LAB_SHELL_ADDRESS}/24 dev ens5; ip link set ens5 up; exec node_shell --serve'

[Install]
WantedBy=multi-user.target
END
systemctl enable lab-shell
