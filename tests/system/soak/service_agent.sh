#!/bin/sh
# The resource agent ocf:soak:Service. It records the violations that it sees, and carries on.
#
# A service is a process that holds a lock on a file that all nodes share. The kernel releases the lock when the process or its
# node dies, so a lock that is taken proves that the service runs elsewhere, whatever the cluster believes. A promotable
# service holds that lock only while it is promoted.
#
# Parameters: "needs" names a service that must be active (or promoted) on this node for as long as this one is. With "slow",
# a start waits while the file "gate" exists. A change of "generation" restarts the service.

shared=/run/power/soak
name=${OCF_RESOURCE_INSTANCE%%:*}
folder=/run/soak
state=$folder/$name.state
needs=${OCF_RESKEY_needs:-}
action=$1

record() {
    read -r node </etc/hostname
    read -r uptime _ </proc/uptime
    echo "$uptime $node $name $action $*" >>"$shared/agents.log"
}

# Sets role and pid from the state file, which is "ROLE PID GENERATION".
load() {
    role=stopped pid=0
    [ ! -e "$1" ] || read -r role pid _ <"$1"
}

save() {
    echo "$1 $2 ${OCF_RESKEY_generation:-0}" >"$state.new"
    mv "$state.new" "$state"
}

# A zombie has released its locks.
is_alive() {
    { read -r _ _ process_state _ <"/proc/$1/stat"; } 2>/dev/null && [ "$process_state" != Z ]
}

# Starts a process that holds the lock file $1, and sets pid.
spawn() {
    exec 9>>"$1"
    flock -n 9 || record "VIOLATION: it is already active on another node"
    setsid sleep infinity </dev/null >/dev/null 2>&1 8>&- &
    pid=$!
    exec 9>&-
}

end_process() {
    [ "$pid" -eq 0 ] || kill -9 "$pid" 2>/dev/null
    while is_alive "$pid"; do sleep 0.01; done
}

check_unused() {
    [ ! -e "$folder/$name.user" ] || record "VIOLATION: a service that needs it has not been stopped"
}

start() {
    if [ -n "$needs" ]; then
        load "$folder/$needs.state"
        case $role in started | promoted) ;; *) record "VIOLATION: it needs $needs, which is $role" ;; esac
        : >"$folder/$needs.user"
    fi
    load "$state"
    is_alive "$pid" && return
    if [ -n "${OCF_RESKEY_CRM_meta_promoted_max:-}" ]; then
        spawn "$folder/$name.lock"
        save unpromoted "$pid"
        return
    fi
    spawn "$shared/$name.lock"
    if [ -n "${OCF_RESKEY_slow:-}" ]; then
        save starting "$pid"
        sleep 0.3
        while [ -e "$shared/gate" ]; do sleep 0.1; done
    fi
    save started "$pid"
}

stop() {
    check_unused
    load "$state"
    end_process
    rm -f "$state"
    [ -z "$needs" ] || rm -f "$folder/$needs.user"
}

# Replaces the process by one that holds the lock in the folder $2.
change_role() {
    load "$state"
    [ "$role" != "$1" ] || return 0
    [ "$role" != stopped ] || return 7
    end_process
    spawn "$2/$name.lock"
    save "$1" "$pid"
}

monitor() {
    load "$state"
    [ "$role" != stopped ] || return 7
    if ! is_alive "$pid"; then
        record "finds its process dead"
        return 1
    fi
    [ "$role" != promoted ] || return 8
}

case $action in
    meta-data)
        echo '<resource-agent name="Service"><version>1.1</version><parameters><parameter name="needs"/><parameter name="slow"/>
            <parameter name="generation"/></parameters><actions/></resource-agent>'
        exit 0 ;;
    monitor) monitor; exit ;;
    notify | validate-all) exit 0 ;;
esac

mkdir -p "$folder"
exec 8>>"$folder/$name.operation"
flock -n 8 || record "VIOLATION: another operation of it is running on this node"
record begins
case $action in
    start) start ;;
    stop) stop ;;
    promote) change_role promoted "$shared" ;;
    demote) check_unused; change_role unpromoted "$folder" ;;
    *) exit 3 ;;
esac
code=$?
record "exits with $code"
exit "$code"
