"""A resource agent that fails on request."""

# Fails one monitor when /srv/fail exists, with that file as the exit reason.
AGENT = """#!/bin/sh
case $1 in
    start) touch /run/flaky ;;
    stop) rm -f /run/flaky ;;
    monitor)
        [ -e /run/flaky ] || exit 7
        if [ -e /srv/fail ]; then echo "ocf-exit-reason:$(cat /srv/fail)" >&2; rm /srv/fail; exit 1; fi ;;
    meta-data) echo '<resource-agent name="Flaky"><parameters/><actions/></resource-agent>' ;;
esac
exit 0
"""
