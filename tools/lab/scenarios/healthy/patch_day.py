"""Healthy: the active node goes to standby, gets new settings, reboots and comes back."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["akl-web1", "akl-web2"], timezone="Pacific/Auckland", site_seed=911)
TRUTH = Truth(
    kind="healthy",
    question="We patched akl-web1 today, and the monitoring showed a short gap. Did anything go wrong in the cluster?",
    cause="Nothing failed. The operator put akl-web1 in standby, which moved the group in a few seconds; Ansible changed"
    " nginx's settings, and the node rebooted, rejoined and left standby.",
    false_texts=["was fenced", "crashed", "could not be started"],
)
SETTINGS: list[dict[str, object]] = [
    {"copy": {"dest": "/etc/nginx/conf.d/upload.conf", "content": "client_max_body_size 50m;\n", "mode": "0644"}},
    {"command": "nginx -t"},
]


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "docs-fs", "/srv/docs"),
        services.address("docs-ip", 52),
        services.nginx("docs-nginx"),
        services.ping(),
        "group docs docs-fs docs-ip docs-nginx",
        "location docs-home docs 50: akl-web1",
    )
    cluster.watch("docs-nginx", 52, 80)
    sleep(20)
    cluster.run_playbook(*SETTINGS, user="ops")
    first.sudo("pcs node standby akl-web1")
    cluster.wait_until_idle(then_s=10)
    first.reboot()
    cluster.type_as_root(first, "pcs status", "pcs node unstandby akl-web1")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("crm_report", second)
