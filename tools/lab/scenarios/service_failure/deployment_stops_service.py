"""A deployment by Ansible stops nginx behind the cluster's back; that counts as a failure, and the group moves."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["fe1-par", "fe2-par"], timezone="Europe/Paris", site_seed=1009)
TRUTH = Truth(
    question="The ticket shop failed over to fe2-par with a failed monitor of nginx, and nobody gave a cluster command. Why?",
    cause="A deployment by Ansible stopped nginx on fe1-par through systemd, outside the cluster. The monitor found it not running,"
    " and with migration-threshold=1 the group moved. nginx did not crash.",
    fix="Have the playbook use maintenance mode or the cluster's commands, and clean up www-nginx.",
    cause_texts=["state=stopped", "Ansible stopped", "outside the cluster", "outside of the cluster"],
    fix_texts=["maintenance", "unmanage", "pcs resource restart", "pcs resource disable"],
    deciding_lines=["name=nginx state=stopped", "Stopped nginx.service"],
    false_texts=["was fenced", "nginx crashed", "syntax error", "timed out"],
)
DEPLOY = (
    {"file": {"path": "/var/www/releases/5.18", "state": "directory"}},
    {"systemd": {"name": "nginx", "state": "stopped"}},
    {"copy": {"dest": "/var/www/releases/5.18/index.html", "content": "Tickets 5.18\n"}},
    {"pause": {"seconds": 15}},
    {"file": {"src": "/var/www/releases/5.18", "dest": "/var/www/current", "state": "link"}},
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("www-ip", 69),
        services.nginx("www-nginx") + " meta migration-threshold=1",
        "group www www-ip www-nginx",
        "location www-home www 50: fe1-par",
    )
    cluster.watch("www-nginx", 69, 80)
    sleep(45)
    cluster.run_playbook(*DEPLOY, on=[first])
    cluster.wait_until_idle(then_s=40)
    cluster.collect("crm_report", second)
