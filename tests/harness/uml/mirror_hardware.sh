#!/bin/bash
# Gives a machine of mirror_machines.py a disk and a network card that can fail. systemd_init.sh sources this at each boot.

modprobe -a dm-mod macvlan
if [ ! -e /lab/plain-disks ]; then
    dmsetup create data --noudevsync --table "0 $(</lab/sectors) linear /dev/ubdb 0"
    ln -sf ../dm-0 /dev/mapper/data
    ln -sf dm-0 /dev/sdb
fi

# vec0 cannot lose its carrier, so the cluster gets eth0. vec0 leads to the fence devices and the lab's shell.
number=${LAB_ADDRESS##*.}
echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
ip -batch - <<END
address flush dev vec0
address add 10.98.0.$number/24 dev vec0
link add eth0 link vec0 address 02:00:00:00:01:0$number up type macvlan
address add $LAB_ADDRESS/24 dev eth0
END
[ ! -e /lab/no-carrier ] || ip link set eth0 protodown on
# Without the timeout, a request could reach the power switch after its fence agent has given up.
export LAB_POWER=10.98.0.254:${LAB_POWER##*:},connect-timeout=20

if [ -d /lab/units ]; then
    cp /lab/units/* /etc/systemd/system/
    ln -sf ../systole-lone-start.service /etc/systemd/system/multi-user.target.wants/
fi

if [ ! -e /etc/systemd/system/lab-journal.service ]; then
    cat >/etc/systemd/system/lab-journal.service <<END
[Unit]
Description=Copy of the journal that outlives a power cut
DefaultDependencies=no
After=systemd-journald.service
[Service]
ExecStart=journalctl --boot --follow --no-tail --output short-precise
StandardOutput=append:/lab/journal.log
END
    ln -s ../lab-journal.service /etc/systemd/system/multi-user.target.wants/

    # Each process costs much in user-mode Linux, so the boot leaves out what the cluster does not need.
    cd /etc/systemd/system || exit
    systemctl --root=/ --quiet mask {man-db,e2scrub_all,fstrim,dpkg-db-backup}.timer nfs-client.target \
        {etcd,ipvsadm,logd,modprobe@,kmod-static-nodes,blk-availability}.service dev-mqueue.mount \
        systemd-{logind,update-utmp,update-utmp-runlevel,random-seed,binfmt,sysusers,journal-flush}.service
    mkdir -p systemd-udev-trigger.service.d ../system-generators
    printf '%s\n' '[Service]' ExecStart= 'ExecStart=udevadm trigger --action=add --subsystem-match=block --sysname-match=ubd*' \
        >systemd-udev-trigger.service.d/lab.conf
    for generator in cryptsetup debug getty gpt-auto hibernate-resume integritysetup rc-local run system-update veritysetup; do
        ln -s /dev/null "../system-generators/systemd-$generator-generator"
    done
    cd /
fi
