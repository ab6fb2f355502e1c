# shellcheck shell=sh
# Refuses an upgrade that would skip release 0.6. The script that runs before each Debian package or RPM is unpacked contains
# this text, because a package manager goes on with the other packages if only one of them refuses.

refuse_upgrade() {
    echo "Systole cannot be upgraded: $1" >&2
    echo "$2 See \"Older releases\" in doc/admin/updates.md." >&2
    exit 1
}

# Prints the line of the status that names the versions. An upgrade usually finds the node stopped, and then asks its history.
last_versions() {
    timeout 30 systole status --output-as=json | grep '"version_message"' && return
    for time in $(timeout 30 systole history events --limit 20 --output-as=json | sed -n 's/.*"time": "\(.*\)".*/\1/p' | tac); do
        timeout 30 systole status --at "$time" --output-as=json | grep '"version_message"' && return
    done
}

# The argument is the installed version.
check_upgrade() {
    case $1 in
        0.[0-5].*) refuse_upgrade "this node has release $1." "Upgrade all nodes to release 0.6 first." ;;
    esac
    versions=$(last_versions 2>/dev/null | sed -n 's/.*"version_message": "\(.*\)".*/\1/p')
    if echo "$versions" | grep -Eq '(Systole:?|;) 0\.[0-5][. ]'; then
        refuse_upgrade "a node runs a release before 0.6. $versions." \
            "Upgrade all nodes to release 0.6 first. If you have done so since this node stopped, start this node once."
    fi
    if grep -Eqs "^[[:space:]]*(export +)?SYSTOLE_PEER_PROTOCOL=[\"']?([1-6]-)?[1-6][\"']?[[:space:]]*\$" \
        /etc/default/pacemaker /etc/sysconfig/pacemaker; then
        refuse_upgrade "SYSTOLE_PEER_PROTOCOL keeps this cluster below protocol level 7." \
            "Remove that setting on all nodes, and restart their cluster services one at a time."
    fi
}

# dpkg passes the word "upgrade" and the installed version. RPM passes the number of versions that will be installed.
case $1 in
    upgrade) check_upgrade "$2" ;;
    [2-9])
        if command -v systole >/dev/null; then
            # Releases 0.1 and 0.2 do not print their number.
            installed=$(systole --version 2>/dev/null | sed -n 's/^Systole \([0-9.]*\).*/\1/p')
            check_upgrade "${installed:-0.1.0}"
        fi
        ;;
esac
