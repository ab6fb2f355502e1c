"""Cold clusters in which one thing is large: a group, a chain of constraints, a set or the number of nodes."""


def primitives(count):
    """The resources r0, r1 and so on."""
    return "".join(f'<primitive id="r{i}" class="ocf" provider="pacemaker" type="Dummy"><operations>'
                   f'<op id="r{i}-monitor" name="monitor" interval="10s"/></operations></primitive>\n' for i in range(count))


def resource_set(members, sequential=True):
    """A set of the resources with these numbers."""
    references = "".join(f'<resource_ref id="r{i}"/>\n' for i in members)
    return f'<resource_set id="set{members[0]}" sequential="{str(sequential).lower()}">{references}</resource_set>'


def cluster(resources, constraints="", nodes=3):
    """A CIB whose nodes are online and have no history."""
    numbers = range(1, nodes + 1)
    return ('<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"'
            ' have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="options">'
            '<nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes>'
            + "".join(f'<node id="{i}" uname="node{i}"/>\n' for i in numbers)
            + f"</nodes><resources>{resources}</resources><constraints>{constraints}</constraints></configuration><status>"
            + "".join(f'<node_state id="{i}" uname="node{i}" in_ccm="true" crmd="online" join="member" expected="member"/>\n'
                      for i in numbers)
            + "</status></cib>\n")


def colocation_chain(size):
    """Each resource runs with the one before it."""
    return cluster(primitives(size), "".join(
        f'<rsc_colocation id="with{i}" rsc="r{i}" with-rsc="r{i - 1}" score="INFINITY"/>\n' for i in range(1, size)))


def colocation_set(size, score):
    """All resources are in one colocation set."""
    return cluster(primitives(size), f'<rsc_colocation id="apart" score="{score}">{resource_set(range(size))}</rsc_colocation>')


def two_ordered_sets(size):
    """One half of the resources starts before the other half."""
    sets = resource_set(range(size // 2), False) + resource_set(range(size // 2, size), False)
    return cluster(primitives(size), f'<rsc_order id="order">{sets}</rsc_order>')


# The CIB of each shape, by its size.
SHAPES = {
    "group": lambda size: cluster(f'<group id="group">{primitives(size)}</group>'),
    "colocation chain": colocation_chain,
    "set with score -100": lambda size: colocation_set(size, "-100"),
    "set with score -INFINITY": lambda size: colocation_set(size, "-INFINITY"),
    "two ordered sets": two_ordered_sets,
    "nodes": lambda size: cluster(primitives(10), nodes=size),
}
