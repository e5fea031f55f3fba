"""Two nodes in the zone +01:00 whose Corosync starts at noon UTC, to put other files beside."""

from datetime import UTC, datetime

NOON = datetime(2026, 12, 25, 12, tzinfo=UTC).timestamp()
SYSLOG = (
    "2026-12-25T13:00:00.000000+01:00 {0} corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
    "2026-12-25T13:00:09.000000+01:00 {0} haproxy[443]: [ALERT]    (443) : cannot bind socket\n"
)
NODES = {f"{node}/var/log/syslog": SYSLOG.format(node) for node in ("n1", "n2")}
