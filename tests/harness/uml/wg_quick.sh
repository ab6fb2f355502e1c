#!/bin/sh -e
# Takes the place of wg-quick on the machines. User-mode Linux has no WireGuard, so the real wg-quick starts wireguard-go. Like the
# kernel's, the interface must outlive the unit or the session that creates it, and must not wait behind other processes.
modprobe tun
echo $$ >/sys/fs/cgroup/cgroup.procs
echo 4194304 >/proc/sys/net/core/rmem_default
# With one thread for Go code, each packet would wait for a tick of the timer.
GOMAXPROCS=3 GODEBUG=asyncpreemptoff=1 setsid --wait nice -n -20 /usr/lib/wg-quick "$@"
# Each packet costs several slow system calls, so they are large, and the kernel divides them after the encryption.
name=${2##*/}
ip link set "${name%.conf}" mtu 32000
