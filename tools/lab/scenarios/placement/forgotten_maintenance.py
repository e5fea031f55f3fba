"""Maintenance mode stays on after planned work; when memcached crashes later, nothing restarts it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sess", ["mc1", "mc2", "mc3"], timezone="America/Denver", site_seed=1011)
TRUTH = Truth(
    question="memcached died on mc3, and the cluster neither restarted nor moved it. It still shows it as started. Why?",
    cause="The operator set maintenance-mode=true on mc1 for planned work and never took it back, so the cluster does not monitor or"
    " recover anything. memcached then died of SIGSEGV.",
    fix="Run `crm configure property maintenance-mode=false`.",
    cause_texts=["maintenance-mode", "maintenance mode"],
    fix_texts=["maintenance-mode=false", "maintenance off"],
    deciding_lines=["maintenance-mode=true", "status=11/SEGV"],
    false_texts=["was fenced", "no quorum", "migration-threshold was reached"],
)


def run(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    for node in cluster.nodes:
        node.run("sed -i '/^-l /d' /etc/memcached.conf")
        node.write("/etc/systemd/system/memcached.service.d/cluster.conf", "[Service]\nRestart=no\nLimitCORE=0\n")
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.address("p_vip", 71),
        services.unit("p_memcached", "memcached"),
        "group g_sessions p_vip p_memcached",
        "location l_sessions g_sessions 50: mc3",
    )
    cluster.watch("p_memcached", 71, 11211)
    sleep(10)
    first.sudo("crm configure property maintenance-mode=true")
    cluster.run_playbook({"lineinfile": {"path": "/etc/memcached.conf", "regexp": "^-m ", "line": "-m 128"}})
    third.sudo("systemctl restart memcached")
    sleep(55)
    cluster.journal.add(third.name, "memcached crashes")
    third.run("kill -SEGV $(systemctl show --value -p MainPID memcached)")
    sleep(45)
    cluster.collect("crm_report", second)
