"""No stickiness and an old preference: the service moves back unasked when its home node boots."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["app1", "app2"], suite="bookworm", token_ms=10_000)
TRUTH = Truth(
    question="We expected one short interruption when we rebooted app1. Why was there a second one a minute later?",
    cause=(
        "When app1 rejoined, the group moved back: the constraint docs-prefers-app1 (100) outweighs"
        " resource-stickiness=0, and the application takes 10 s to start. Nothing failed."
    ),
    fix="Set a resource-stickiness above the preference, or remove the constraint.",
    cause_texts=["stickiness", "docs-prefers-app1", "location preference", "prefers app1"],
    fix_texts=["stickiness", "docs-prefers-app1"],
    deciding_lines=["docs-prefers-app1", "resource-stickiness=0", 'name="resource-stickiness" value="0"'],
    false_texts=["was fenced", "app1 crashed", "docs-app failed"],
)

PORTAL_UNIT = """[Unit]
Description=Document portal
[Service]
ExecStartPre=/bin/sleep 10
ExecStart=/usr/bin/python3 -m http.server 8080 -d /srv
"""


def run(cluster: Cluster) -> None:
    app1, app2 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/systemd/system/docs.service", PORTAL_UNIT)
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.address("docs-ip", 50),
        services.unit("docs-app", "docs"),
        "group docs docs-ip docs-app",
        "location docs-prefers-app1 docs 100: app1",
        stickiness=0,
    )
    cluster.watch("docs-app", 50, 8080)
    sleep(10)
    app1.boot_s = 45
    app1.reboot()
    cluster.wait_until_idle(then_s=5)
    cluster.wait_until_up("docs-app", 60)
    sleep(15)
    cluster.collect("crm_report", app2)
