#!/bin/sh
# The service of the scale benchmark. It starts no other process, so that the cluster manager's own cost shows.
# The benchmark follows the cluster by the sizes of the files below, because a query would slow the cluster down.
folder=${SCALE_FOLDER:-/srv/scale}
state=$folder/state/${OCF_RESOURCE_INSTANCE:-}
status=
[ ! -f "$state" ] || read -r status <"$state"

case $1 in
    start)
        echo started >"$state"
        printf . >>"$folder/started"
        ;;
    stop) : >"$state" ;;
    monitor)
        if [ -z "$status" ]; then
            printf . >>"$folder/probed"
            exit 7
        fi
        if [ "$status" = started ]; then
            echo monitored >"$state"
            printf . >>"$folder/monitored"
        fi
        ;;
    meta-data)
        echo '<resource-agent name="Delay"><version>1.1</version><parameters/><actions>
<action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="60s"/>
</actions></resource-agent>'
        ;;
    *) exit 3 ;;
esac
