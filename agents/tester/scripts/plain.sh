#!/bin/sh
# AGENT_NAME: an OCF resource agent for a daemon.
#
# The agent works as it is, with `sleep` as its daemon. Change the parts that are marked EDIT, and
# check each change with: systole agent test ./AGENT_NAME

# Exit codes.
OCF_SUCCESS=0
OCF_ERR_GENERIC=1
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_INSTALLED=5
OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7

# EDIT: the program. It must stay in the foreground; the agent puts it into the background.
DAEMON=/bin/sleep

# EDIT: the default of each parameter. The cluster does not apply the defaults of the metadata.
: "${OCF_RESKEY_lifetime:=86400}"

# This folder is empty after a boot. The instance name keeps two resources apart.
STATE=${HA_RSCTMP:-/run/resource-agents}/AGENT_NAME-$OCF_RESOURCE_INSTANCE

# EDIT: describe the agent and its parameters.
agent_metadata() {
    cat <<'END'
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="AGENT_NAME" version="0.1">
  <version>1.1</version>
  <longdesc lang="en">Starts, stops and monitors the AGENT_NAME daemon.</longdesc>
  <shortdesc lang="en">Manages AGENT_NAME</shortdesc>
  <parameters>
    <parameter name="lifetime">
      <longdesc lang="en">The number of seconds after which the example daemon exits.</longdesc>
      <shortdesc lang="en">Lifetime of the daemon</shortdesc>
      <content type="integer" default="86400"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="20s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="10s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
END
}

# EDIT: check each parameter, and name it in the message.
check_parameters() {
    case $OCF_RESKEY_lifetime in
        *[!0-9]*) fail $OCF_ERR_CONFIGURED "lifetime must be a number of seconds" ;;
    esac
}

# EDIT: the daemon's arguments.
run_daemon() {
    launch "$DAEMON" "$OCF_RESKEY_lifetime"
}

# EDIT: succeed only if the daemon serves its clients, for example by sending it a request.
is_healthy() {
    true
}

# Exits with the code $1. The cluster shows the reason $2 in its status.
fail() {
    echo "${OCF_EXIT_REASON_PREFIX:-ocf-exit-reason:}$2" >&2
    exit "$1"
}

# Sets $identity to the PID and the start time of process $1, and fails if the process has ended.
# A PID alone is not enough, because another program can get it after a crash.
identify() {
    { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
    # shellcheck disable=SC2086 # This splits the line into its fields.
    set -- ${stat##*) }
    [ "$1" != Z ] && identity="${stat%% *} ${20}"
}

# Runs a command in the background. The process writes its PID file before it leaves the agent's
# process group, so stop finds it even if start is killed at a timeout.
launch() {
    (identify self && echo "$identity" >"$STATE.pid" && exec setsid "$@") >"$STATE.log" 2>&1 &
}

# Succeeds if the daemon's process exists, and sets $pid.
is_running() {
    [ -s "$STATE.pid" ] && read -r pid started <"$STATE.pid" &&
        identify "$pid" && [ "$identity" = "$pid $started" ]
}

agent_validate() {
    check_parameters
    [ -x "$DAEMON" ] || fail $OCF_ERR_INSTALLED "$DAEMON is not installed"
}

# The cluster probes every node, including those without the daemon, so this must not validate.
agent_monitor() {
    is_running || return $OCF_NOT_RUNNING
    is_healthy || fail $OCF_ERR_GENERIC "the daemon is running but does not respond"
}

# Returns only when the service works. The cluster ends the wait at the start timeout.
agent_start() {
    agent_validate
    if ! is_running; then
        run_daemon
        pid=$!
    fi
    daemon=$pid
    until is_running && is_healthy; do
        [ -d "/proc/$daemon" ] ||
            fail $OCF_ERR_GENERIC "the daemon exited during start: $(tail -n 1 "$STATE.log")"
        sleep 0.1
    done
}

# Returns only when the daemon is gone. A failed stop gets the node fenced, so this sends SIGKILL
# after half of the timeout.
agent_stop() {
    if is_running; then
        kill -s TERM "$pid"
        tenths=$((${OCF_RESKEY_CRM_meta_timeout:-20000} / 200))
        while is_running; do
            [ $((tenths -= 1)) -gt 0 ] || kill -s KILL -- "-$pid"
            sleep 0.1
        done
    fi
    rm -f "$STATE.pid" "$STATE.log"
    return $OCF_SUCCESS
}

case $1 in
    meta-data) agent_metadata ;;
    validate-all) agent_validate ;;
    start) agent_start ;;
    stop) agent_stop ;;
    monitor) agent_monitor ;;
    *) exit $OCF_ERR_UNIMPLEMENTED ;;
esac
