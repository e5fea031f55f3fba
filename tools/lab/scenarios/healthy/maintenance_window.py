"""Healthy: root restarts Apache in maintenance mode and adds an address, and Ansible changes limits."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("booking", ["dxb-app1", "dxb-app2", "dxb-app3"], timezone="Asia/Dubai", links=2, site_seed=912)
TRUTH = Truth(
    kind="healthy",
    question="A contractor worked on the cluster this morning. Has he left anything broken?",
    cause="No. Root restarted Apache in maintenance mode, ended that mode, and added a second address; Ansible set limits"
    " and Apache's keep-alive time. No resource failed, and no node left.",
    false_texts=["was fenced", "is still in maintenance", "could not be started", "crashed"],
)
TUNING = [
    {"copy": {"dest": "/etc/security/limits.d/www.conf", "content": "www-data - nofile 8192\n", "mode": "0644"}},
    {"lineinfile": {"path": "/etc/apache2/apache2.conf", "regexp": "^KeepAliveTimeout", "line": "KeepAliveTimeout 3"}},
]


def run(cluster: Cluster) -> None:
    first, _, third = cluster.nodes
    cluster.configure(
        services.address("booking-ip", 54),
        services.apache(cluster, "booking-httpd", ocf=False),
        "group booking booking-ip booking-httpd",
        "location booking-home booking 50: dxb-app1",
    )
    cluster.watch("booking-httpd", 54, 80)
    sleep(15)
    cluster.run_playbook(*TUNING)
    cluster.type_as_root(
        first,
        "pcs property set maintenance-mode=true",
        "crm_resource --wait",
        "apache2ctl configtest",
        "systemctl restart apache2",
        "curl -sI http://10.20.0.54/",
    )
    sleep(20)
    cluster.type_as_root(first, "pcs property set maintenance-mode=false", "crm_mon -1")
    sleep(15)
    cluster.type_as_root(
        third,
        "pcs resource create partner-ip ocf:heartbeat:IPaddr2 ip=10.20.0.55 cidr_netmask=24 nic=eth0"
        " op monitor interval=20s timeout=60s --group booking",
    )
    cluster.wait_until_idle(then_s=30)
    cluster.collect("tar", also=["/root/.bash_history"])
