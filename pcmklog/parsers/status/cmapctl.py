"""Members and links in the runtime settings of Corosync: `corosync-cmapctl`, and `corosync-objctl` of Corosync 1.

    runtime.members.2.status (str) = left
    runtime.totem.pg.mrp.srp.members.2.status (str) = left
    runtime.totem.pg.mrp.srp.members.2.status=left
    stats.knet.node2.link0.connected (u8) = 0

Sources: man/cmap_keys.7 and tools/corosync-cmapctl.c of Corosync 2 and 3, tools/corosync-objctl.c of Corosync 1.4.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "corosync-cmapctl"
HOLDS = ()
MEMBERS = r"runtime\.(?:totem\.pg\.mrp\.srp\.)?members"  # Corosync 3 has the shorter prefix
BEGINS = compile_lazily(rf"[ \t]*(?:{MEMBERS}\.\d+\.\w+|stats\.knet\.node\d+\.link\d+\.\w+)\b.*=")
SETTING = compile_lazily(r"\s*(?P<key>[\w.]+)(?: \(\w+\))? ?= ?(?P<value>.*?)\s*$")
STATUS = compile_lazily(rf"{MEMBERS}\.(?P<node>\d+)\.status$")
CONNECTED = compile_lazily(r"stats\.knet\.node(?P<node>\d+)\.link(?P<link>\d+)\.connected$")
NODE = compile_lazily(r"nodelist\.node\.(?P<place>\d+)\.nodeid$")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `corosync-cmapctl` output into facts on members that left and enabled links that are down.

    Members are named if the output has the list of nodes.
    """
    found = Snapshot(TOOL, lines[0].number)
    settings = [(line.number, setting) for line in lines if (setting := SETTING.match(line.text))]
    values = {setting["key"]: setting["value"] for _, setting in settings}
    names = {
        value: values.get(f"nodelist.node.{place['place']}.name", "")
        for key, value in values.items()
        if (place := NODE.match(key))
    }
    # A complete dump has its list of nodes before this output.  A member's number would become an additional node.
    is_end_of_dump = "totem.version" in values and not names
    for number, setting in settings:
        key, value = setting["key"], setting["value"]
        if (member := STATUS.match(key)) and not is_end_of_dump:
            name = names.get(member["node"]) or f"node {member['node']}"
            found.add(number, "node", name, "offline" if value == "left" else "online", said=value)
        elif link := CONNECTED.match(key):
            down = value == "0" and values.get(key.replace(".connected", ".enabled")) == "1"
            found.add(number, "link", link["link"], "down" if down else "up", said=setting[0], node=link["node"])
    return found if found.facts else None
