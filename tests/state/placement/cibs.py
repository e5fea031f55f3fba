"""Builds small CIBs."""

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.state.placement.explain import explain

NOW = 1_790_000_000  # 2026-09-21 14:13:20 UTC
ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"'
LOST = 'in_ccm="false" crmd="offline" join="down" expected="member"'
DOWN = 'in_ccm="false" crmd="offline" join="down" expected="down"'
FENCE = '<primitive id="fence" class="stonith" type="fence_xvm"/>'


def pairs(owner, values, tag="meta_attributes"):
    """Return a set of nvpairs from `name=value name=value`; their ids are OWNER-NAME."""
    items = (word.split("=", 1) for word in values.split())
    inside = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>\n' for name, value in items)
    return f'<{tag} id="{owner}-{tag}">\n{inside}</{tag}>\n' if inside else ""


def primitive(name, meta="", inside="", agent='class="ocf" provider="heartbeat" type="Dummy"'):
    return f'<primitive id="{name}" {agent}>\n{pairs(name, meta)}{inside}</primitive>\n'


def wrap(tag, name, *members, meta=""):
    return f'<{tag} id="{name}">\n{pairs(name, meta)}{"".join(members)}</{tag}>\n'


def ban(name, node, more=""):
    return f'<rsc_location id="cli-ban-{name}-on-{node}" rsc="{name}" node="{node}" score="-INFINITY" {more}/>\n'


def history(name, *entries, at=NOW - 100):
    """Return the history of a resource; an entry is `start`, `monitor/10000=7` or `stop=1,2` (result, status)."""
    lines = []
    for call, entry in enumerate(entries, 1):
        operation, _, result = entry.partition("=")
        action, _, interval = operation.partition("/")
        rc, _, status = (result or "0").partition(",")
        expected = 7 if action == "monitor" and not interval else 0
        more = 'migrate_source="a" migrate_target="b"' if action.startswith("migrate") else ""
        lines.append(
            f'<lrm_rsc_op id="{name}_{action}_{call}" operation="{action}" interval="{interval or 0}" call-id="{call}" '
            f'rc-code="{rc}" op-status="{status or 0}" transition-key="1:{call}:{expected}:x" '
            f'last-rc-change="{at + call}" {more}/>\n'
        )
    return f'<lrm_resource id="{name}">\n{"".join(lines)}</lrm_resource>\n'


def node(name, *histories, state=ONLINE, transient=""):
    attributes = pairs(f"status-{name}", transient, "instance_attributes")
    return (
        f'<node_state id="{name}" uname="{name}" {state}>\n'
        f'<transient_attributes id="{name}">{attributes}</transient_attributes>\n'
        f'<lrm id="{name}"><lrm_resources>\n{"".join(histories)}</lrm_resources></lrm></node_state>\n'
    )


def cib(resources, constraints="", status=None, **more):
    """Return a CIB of the nodes a and b.  `more`: properties, a and b (attributes), root, extra, fence, epoch."""
    nodes = "".join(
        f'<node id="{name}" uname="{name}">{pairs(name, more.get(name, ""), "instance_attributes")}'
        f"{pairs(name, more.get('capacity', ''), 'utilization')}</node>\n"
        for name in "ab"
    )
    properties = pairs("option", more.get("properties", ""), "cluster_property_set")
    status = node("a") + node("b") if status is None else status
    return (
        f'<cib admin_epoch="0" epoch="{more.get("epoch", 5)}" num_updates="1" {more.get("root", QUORATE)}>\n'
        f"<configuration>\n<crm_config>{properties}</crm_config>\n"
        f"<nodes>\n{nodes}</nodes>\n<resources>\n{more.get('fence', FENCE)}\n{resources}</resources>\n"
        f"<constraints>\n{constraints}</constraints>\n{more.get('extra', '')}</configuration>\n"
        f"{f'<status>{status}</status>' if status else ''}</cib>\n"
    )


QUORATE = 'have-quorum="1" dc-uuid="a"'


def place(*arguments, **more):
    return explain(parse_cib(cib(*arguments, **more).encode(), NOW))


def kinds(placement, name, role="started"):
    """Return the chain of a resource as `kind` or `kind@node`."""
    return [each.kind + (f"@{each.node}" if each.node else "") for each in placement.chain(name, role)]
