"""The resources that the exerciser runs, and where they must be."""

import dataclasses
from collections.abc import Collection, Mapping

from tests.harness import cluster
from tests.system.soak import observe

# The slow start lasts as long as the exerciser wants, and no operation may time out only because the machine is loaded.
TIMEOUT = "600s"
GROUPS = {"web": ("address", "server"), "db-clone": ("db", "writer"), "batch": ("slow", "report")}


@dataclasses.dataclass
class Intent:
    """The acknowledged changes so far."""

    standby: str | None = None
    preferred: dict[str, str] = dataclasses.field(default_factory=dict)  # a node for keys of GROUPS
    extras: set[str] = dataclasses.field(default_factory=set)
    generations: dict[str, int] = dataclasses.field(default_factory=dict)
    stamp: int = 0  # the value of the cluster property soak-stamp


def pairs(tag: str, owner: str, values: Mapping[str, object]) -> str:
    """XML of a set of name-value pairs."""
    content = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{tag} id="{owner}-{tag}">{content}</{tag}>'


def service(name: str, agent: str = "soak:Service", **parameters: object) -> str:
    """XML of a primitive."""
    provider, kind = agent.split(":")
    promoted = '<op id="db-promoted" name="monitor" interval="1s" role="Promoted"/>' if name == "db" else ""
    return (f'<primitive id="{name}" class="ocf" provider="{provider}" type="{kind}">'
            f'{pairs("instance_attributes", name, parameters)}<operations>{promoted}'
            f'<op id="{name}-monitor" name="monitor" interval="2s"/></operations></primitive>')


def configuration(count: int) -> str:
    """Three independent stacks: an address with a server, a promotable clone with a user, and a group that starts slowly."""
    resources = (
        f'<group id="web">{service("address", "systole:ip", ip=observe.ADDRESS, cidr_netmask=24)}{service("server")}</group>'
        f'<clone id="db-clone">{pairs("meta_attributes", "db-clone", {"promotable": "true", "notify": "true"})}'
        f'{service("db")}</clone>{service("writer", needs="db")}'
        f'<group id="batch">{service("slow", slow="true")}{service("report", needs="slow")}</group>')
    constraints = (
        '<rsc_colocation id="writer-with-db" rsc="writer" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>'
        '<rsc_order id="db-then-writer" first="db-clone" first-action="promote" then="writer" then-action="start"/>')
    text = cluster.configuration(resources, constraints, (("stonith-action", "off"), ("soak-stamp", "0")), count)
    names = [f"node{number}" for number in range(1, count + 1)]
    text = text.replace('value="node1 node2 node3"', f'value="{" ".join(names)}"')
    for name in names:
        text = text.replace(f'uname="{name}"/>', f'uname="{name}">{pairs("instance_attributes", name, {"master-db": 10})}</node>')
    defaults = (f'<rsc_defaults>{pairs("meta_attributes", "resources", {"resource-stickiness": 100})}</rsc_defaults>'
                f'<op_defaults>{pairs("meta_attributes", "operations", {"timeout": TIMEOUT})}</op_defaults>')
    return text.replace("</configuration>", defaults + "</configuration>")


def misplaced(intent: Intent, seen: Mapping[str, Mapping[str, observe.Service]], usable: Collection[str],
              ignored: Collection[str] = ()) -> list[str]:
    """How the services on each node differ from what must run if only `usable` nodes can run any.

    `ignored` names groups that are still on their way."""
    stacks = {**GROUPS, **{name: (name,) for name in intent.extras}}
    findings = [f"{name} still runs on {node}" for node, services in seen.items() for name in services
                if not any(name in members for members in stacks.values())]
    for stack, members in stacks.items():
        if stack in ignored:
            continue
        places = [[node for node in seen if name in seen[node] and seen[node][name].role != "unpromoted"] for name in members]
        allowed = [intent.preferred[stack]] if intent.preferred.get(stack) in usable else sorted(usable)
        if not any(all(place == wanted for place in places) for wanted in [[node] for node in allowed] or [[]]):
            findings.append(f"{' and '.join(members)} must be active on one of {allowed}, but are on {places}")
        findings += [f"{name} is {found.role} with generation {found.generation} on {node}" for node in seen
                     for name, found in seen[node].items() if name in members and
                     (found.role in ("starting", "dead") or found.generation != intent.generations.get(name, 0))]
    instances = sorted(node for node in seen if "db" in seen[node])
    if instances != sorted(usable):
        findings.append(f"db must run on {sorted(usable)}, but runs on {instances}")
    return findings
