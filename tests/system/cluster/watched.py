"""What the tests and the benchmark of event-driven monitors share."""

# Prints the processes for which the executor holds a pidfd.
WATCHED_PIDS = "cat /proc/$(pgrep -o -x pacemaker-execd)/fdinfo/* 2>/dev/null | sed -n 's/^Pid:[[:space:]]*//p'"


def pairs(tag, name, values):
    """XML of a set of name-value pairs."""
    rows = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in values.items())
    return f'<{tag} id="{name}">{rows}</{tag}>'


def primitive(name, agent, parameters=None, interval="1h", monitor_meta=None):
    """XML of a resource. With the default interval, only an event can make its monitor run again during a test."""
    standard, *provider, kind = agent.split(":")
    provided = f' provider="{provider[0]}"' if provider else ""
    slow = "".join(f'<op id="{name}-{action}" name="{action}" interval="0" timeout="120s"/>' for action in ("start", "stop"))
    return (f'<primitive id="{name}" class="{standard}"{provided} type="{kind}">'
            f'{pairs("instance_attributes", f"{name}-params", parameters or {})}<operations>{slow}'
            f'<op id="{name}-monitor" name="monitor" interval="{interval}" timeout="120s">'
            f'{pairs("meta_attributes", f"{name}-monitor-meta", monitor_meta or {})}</op></operations></primitive>')
