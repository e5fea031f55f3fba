"""A cluster with a promotable clone, what follows its promoted instance, a plain clone and a lone resource."""

from tests.rules.checks.cibs import cib, pairs, primitive


def colocate(resource, primary, roles="", score="INFINITY"):
    return (
        f'<rsc_colocation id="{resource}-by-{primary}" rsc="{resource}" with-rsc="{primary}" score="{score}" {roles}/>'
    )


WITH_PROMOTED = 'with-rsc-role="Promoted"'
FOLLOWERS = colocate("vip", "db-clone", WITH_PROMOTED) + colocate("app", "vip")
NAMES = ("db-clone", "vip", "app", "web-clone", "fs")


def make_cib(constraints=FOLLOWERS, parameters=None):
    """Return the XML; `parameters` are those of db."""
    promotable = pairs("meta_attributes", "db-clone", {"promotable": "true", "interleave": "true"})
    resources = (
        f'<clone id="db-clone">{promotable}{primitive("db", "ocf:pacemaker:Stateful", parameters)}</clone>',
        f'<clone id="web-clone">{primitive("web")}</clone>',
        primitive("vip", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.9"}),
        primitive("fs", "ocf:heartbeat:Filesystem", {"directory": "/srv/data", "device": "/dev/sdb", "fstype": "xfs"}),
        primitive("app"),
    )
    return cib("".join(resources), constraints, {"stonith-enabled": "false"})
