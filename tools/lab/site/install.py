"""The files of a site. They are there before the first boot, so that no log shows their installation."""

import shlex

from tools.lab.node import Node
from tools.lab.site.plan import LIFE, choose_job

MONITORING_USER = "nagios"
ACCOUNT_LINES = {
    "passwd": f"{MONITORING_USER}:x:1500:100::/home/{MONITORING_USER}:/bin/sh\n",
    "shadow": f"{MONITORING_USER}:*:::::::\n",
}
SERVICE = "[Unit]\nDescription=Site job {name}\n\n[Service]\nType=oneshot\nExecStart=/usr/local/sbin/{name}\n"
TIMER = "[Timer]\nOnActiveSec=15\nOnUnitInactiveSec=50\nAccuracySec=1\n"


def install_site(node: Node, seed: int, public_key: str) -> None:
    """Give a node the account of the monitoring, the cron jobs and the failing job."""
    for name, line in ACCOUNT_LINES.items():
        node.extend(f"/etc/{name}", line)
    node.install(f"/home/{MONITORING_USER}/.ssh/authorized_keys", public_key)
    node.install(f"/etc/sudoers.d/{MONITORING_USER}", LIFE["logins"]["sudoers"], 0o440)
    node.install("/etc/cron.d/site", LIFE["cron"]["table"])
    job = choose_job(seed)
    name, units = job["name"], "/etc/systemd/system"
    node.install(f"/usr/local/sbin/{name}", f"#!/bin/sh\necho {shlex.quote(job['error'])} >&2\nexit 1\n", 0o755)
    node.install(f"{units}/{name}.service", SERVICE.format(name=name))
    node.install(f"{units}/{name}.timer", TIMER)
    node.install(f"{units}/timers.target.d/site.conf", f"[Unit]\nWants={name}.timer\n")
