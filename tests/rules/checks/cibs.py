"""Small CIBs, written in a line or two."""

MONITOR = '<op id="{0}-mon" name="monitor" interval="10s"/>'


def pairs(tag, owner, values):
    inside = "".join(f'\n<nvpair id="{owner}-{key}" name="{key}" value="{value}"/>' for key, value in values.items())
    return f'<{tag} id="{owner}-{tag}">{inside}</{tag}>' if values else ""


def primitive(name, agent="ocf:heartbeat:Dummy", params=None, meta=None, ops=MONITOR):
    kind, *provider, agent = agent.split(":")
    provided = f' provider="{provider[0]}"' if provider else ""
    inside = pairs("instance_attributes", name, params or {}) + pairs("meta_attributes", name, meta or {})
    operations = f"<operations>{ops.format(name)}</operations>"
    return f'\n<primitive id="{name}" class="{kind}"{provided} type="{agent}">{inside}{operations}</primitive>'


def ban(resource, node, name=None):
    name = name or f"cli-ban-{resource}-on-{node}"
    return f'\n<rsc_location id="{name}" rsc="{resource}" node="{node}" score="-INFINITY"/>'


def history(resource, operation="start", rc=0, at=1_772_000_000):
    """Return the last operation of a resource, for `online`."""
    key = "1:1:0:00000000-0000-0000-0000-000000000000"
    return (
        f'<lrm_resource id="{resource}"><lrm_rsc_op id="{resource}_last_0" operation="{operation}" call-id="5" '
        f'rc-code="{rc}" op-status="0" interval="0" transition-key="{key}" last-rc-change="{at}"/></lrm_resource>'
    )


def online(node, histories="", /, **attributes):
    transient = pairs("instance_attributes", f"status-{node}", attributes)
    return (
        f'\n<node_state id="{node}" uname="{node}" in_ccm="true" crmd="online" join="member" expected="member">'
        f'<transient_attributes id="{node}">{transient}</transient_attributes>'
        f'<lrm id="{node}"><lrm_resources>{histories}</lrm_resources></lrm></node_state>'
    )


def cib(resources, constraints="", properties=None, nodes="a b", status="", top=""):
    listed = "".join(f'<node id="{name}" uname="{name}"/>' for name in nodes.split())
    options = pairs("cluster_property_set", "opt", properties or {})
    return (
        f'<cib epoch="5" num_updates="0" admin_epoch="0" have-quorum="1" {top}><configuration>'
        f"<crm_config>{options}</crm_config>\n<nodes>{listed}</nodes><resources>{resources}</resources>"
        f"<constraints>{constraints}</constraints></configuration><status>{status}</status></cib>\n"
    )
