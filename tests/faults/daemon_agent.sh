#!/bin/sh
# The OCF agent of the web server on sick machines. The files in /srv/faults make it misbehave; see faults/service.py.
pidfile=${OCF_RESKEY_pidfile:-}
faults=/srv/faults

is_running() { [ -s "$pidfile" ] && read -r pid <"$pidfile" && [ -e "/proc/$pid/exe" ]; }
happens_once() { [ -e "$faults/$1" ] && mv "$faults/$1" "$faults/$1.seen"; }

case $1 in
    meta-data)
        cat <<END
<resource-agent name="daemon" version="1"><version>1.1</version>
<longdesc lang="en">Runs nginx as one process.</longdesc><shortdesc lang="en">Web server</shortdesc>
<parameters>
  <parameter name="pidfile" required="1"><longdesc lang="en">The file with the process id.</longdesc>
    <shortdesc lang="en">PID file</shortdesc><content type="string"/></parameter>
  <parameter name="url"><longdesc lang="en">A page that each monitor requests.</longdesc>
    <shortdesc lang="en">Test page</shortdesc><content type="string"/></parameter>
</parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
  <action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
END
        ;;
    validate-all) ;;
    start)
        if is_running; then exit 0; fi
        if happens_once failed-start; then exit 1; fi
        nginx -e stderr -c /srv/nginx.conf >/dev/null 2>&1 || exit 1
        until is_running; do sleep 0.02; done
        if [ -e $faults/crash-loop ]; then
            setsid sh -c "sleep 1; kill -9 $pid && touch $faults/crash-loop.seen" >/dev/null 2>&1 &
        fi
        ;;
    stop)
        while is_running; do kill -9 "$pid"; sleep 0.02; done
        : >"$pidfile"
        ;;
    monitor)
        is_running || exit 7
        if happens_once slow-monitor; then sleep 30; fi
        [ -z "${OCF_RESKEY_url:-}" ] || curl --silent --fail --max-time 5 --output /dev/null "$OCF_RESKEY_url" || exit 1
        ;;
    *) exit 3 ;;
esac
