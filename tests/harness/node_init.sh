#!/bin/bash
# Process 1 of a lab node (lab.py): lays out the node's own file systems, then starts
# Corosync, if the node has it, and the cluster manager and restarts the manager as its systemd unit would.
set -eu

mount --make-rprivate /
mount -t proc proc /proc

# Lays the programs of LAB_STAGE, if there are any, over those of a root.
add_programs() { [ -z "$LAB_STAGE" ] || mount -t overlay -o "ro,lowerdir=$LAB_STAGE/usr:$1/usr" overlay "$1/usr"; }

# A root file system in which everything is installed: read-only, below a disk of the node's own.
enter_own_root() {
    local root=$LAB_DIR/disk/root path
    mkdir -p "$LAB_DIR"/disk/{upper,work,root}
    mount -t overlay -o "lowerdir=$LAB_ROOT,upperdir=$LAB_DIR/disk/upper,workdir=$LAB_DIR/disk/work" overlay "$root"
    add_programs "$root"
    for path in /dev /sys; do mount --rbind "$path" "$root$path"; done
    for path in /proc /lib/modules "$LAB_DIR" "$LAB_POWER"; do
        [ -e "$path" ] || continue
        mkdir -p "$root$path"
        mount --bind "$path" "$root$path"
    done
    cd "$root"
    mkdir -p .outside
    pivot_root . .outside
    umount -l /.outside
    { echo "127.0.0.1 localhost"; echo "$LAB_HOSTS"; } >/etc/hosts
    echo "$LAB_NODE" >/etc/hostname
}

# The machine's own root, with what a node has for itself over it.
borrow_root() {
    add_programs ""

    mkdir -p "$LAB_DIR/etc"
    cp /etc/passwd /etc/group "$LAB_DIR/etc/"
    grep -q '^haclient:' "$LAB_DIR/etc/group" || echo 'haclient:x:189:' >>"$LAB_DIR/etc/group"
    local gid pair file
    gid=$(awk -F: '$1 == "haclient" { print $3 }' "$LAB_DIR/etc/group")
    grep -q '^hacluster:' "$LAB_DIR/etc/passwd" ||
        echo "hacluster:x:189:$gid::/var/lib/pacemaker:/usr/sbin/nologin" >>"$LAB_DIR/etc/passwd"
    { echo "127.0.0.1 localhost"; echo "$LAB_HOSTS"; } >"$LAB_DIR/etc/hosts"
    echo "$LAB_NODE" >"$LAB_DIR/etc/hostname"
    for file in passwd group hosts hostname; do
        mount --bind "$LAB_DIR/etc/$file" "/etc/$file"
    done

    # A tmpfs over /var/lib first: the folders to bind over need not exist on the host then.
    mount --bind "$LAB_DIR" /mnt
    mount -t tmpfs -o mode=755 tmpfs /var/lib
    for pair in var-lib-corosync:/var/lib/corosync var-lib-pacemaker:/var/lib/pacemaker var-log:/var/log \
        etc-corosync:/etc/corosync; do
        mkdir -p "${pair#*:}"
        mount --bind "/mnt/${pair%%:*}" "${pair#*:}"
    done
    umount /mnt
    mkdir -p /var/lib/nginx /var/lib/heartbeat /var/log/nginx /var/log/pacemaker /var/lib/pacemaker/{cib,pengine,cores,blackbox}
    chown hacluster:haclient /var/lib/pacemaker /var/lib/pacemaker/{cib,pengine,cores,blackbox} /var/log/pacemaker
    chmod 0750 /var/lib/pacemaker/{cib,pengine,cores,blackbox}
    chmod 0770 /var/log/pacemaker
}

if [ -n "$LAB_ROOT" ]; then enter_own_root; else borrow_root; fi
mkdir -p "$LAB_DIR/srv"
mount --bind "$LAB_DIR/srv" /srv

mount -t tmpfs tmpfs /tmp
mkdir -p /tmp/power
mount --bind "$LAB_POWER" /tmp/power
mount -t tmpfs -o mode=755 tmpfs /run
# sbd enables SysRq through this file, which would change the host's setting.
if [ -e /proc/sys/kernel/sysrq ]; then
    echo 0 >/run/sysrq
    mount --bind /run/sysrq /proc/sys/kernel/sysrq
fi
mount -t tmpfs tmpfs /dev/shm
mkdir -p /run/resource-agents /run/lock /run/power
mount --move /tmp/power /run/power
hostname "$LAB_NODE"
ip link set lo up

if getent group haclient >/dev/null; then chgrp haclient /srv/authkey; fi
chmod 0640 /srv/authkey
export PCMK_authkey_location=/srv/authkey PCMK_logfacility=none
corosync_pid=
if [ "$LAB_COROSYNC" = yes ]; then
    # Corosync's start takes most of a second. With real-time priority, it would halt the nodes of the other labs,
    # so it gets that priority afterwards.
    launcher=()
    [ -z "${LAB_PARALLEL:-}" ] || launcher=(setpriv --bounding-set -sys_nice)
    GLIBC_TUNABLES=${LAB_COROSYNC_TUNABLES:-} "${launcher[@]}" corosync -f &
    corosync_pid=$!
fi

if [ "$LAB_MANAGER" != none ] || [ -n "${LAB_PARALLEL:-}" ]; then
    (
        until [ -z "$corosync_pid" ] || corosync-cmapctl runtime.config.totem.token >/dev/null 2>&1; do sleep 0.1; done
        # Where this fails, Corosync would have failed too, and gone on.
        [ -z "$corosync_pid" ] || [ -z "${LAB_PARALLEL:-}" ] || chrt --all-tasks --rr --pid 99 "$corosync_pid" || true
        [ "$LAB_MANAGER" != none ] || exit 0
        # As `Restart=on-failure`, `RestartSec=1s` and exit code 100 (do not restart) of the unit.
        while true; do
            code=0
            "$LAB_MANAGER" || code=$?
            [ "$code" -ne 0 ] && [ "$code" -ne 100 ] || break
            echo "$LAB_MANAGER ended with $code, starting it again"
            sleep 1
        done
    ) &
fi
# Waits for every child, adopted ones included; without Corosync the node is of no use, but stays for a look.
[ -z "$corosync_pid" ] || wait "$corosync_pid" || true
while true; do wait; sleep 3600 & done
