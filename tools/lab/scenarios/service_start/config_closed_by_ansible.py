"""A hardening by Ansible left redis.conf readable for root only, on both nodes; at the next move Redis starts on neither."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["kv1", "kv2"], timezone="America/Chicago", site_seed=2)
TRUTH = Truth(
    question="We moved the session store to kv2, and now it runs nowhere. Nobody has touched Redis. Why?",
    cause="Ansible gave /etc/redis/redis.conf the owner root and the mode 0600 on both nodes, so the user redis cannot read it"
    " at the next start. Decoys: the other files of that play, and the life of the site.",
    fix="Run `chown redis:redis /etc/redis/redis.conf` on both nodes, correct the playbook, and clean up the resource.",
    cause_texts=["can't open config file", "path=/etc/redis/redis.conf", "redis.conf': Permission denied"],
    fix_texts=["chown redis", "chmod 640", "chmod 0640", "access to /etc/redis/redis.conf"],
    deciding_lines=["path=/etc/redis/redis.conf", "can't open config file '/etc/redis/redis.conf': Permission denied"],
    false_texts=["syntax error", "was fenced", "Address already in use"],
)
CLOSE_FILES = {
    "name": "Only root reads files with secrets",
    "file": {"path": "{{ item }}", "owner": "root", "group": "root", "mode": "0600"},
    "loop": ["/etc/ssh/sshd_config", "/etc/redis/redis.conf", "/etc/mysql/debian.cnf"],
}


def run(cluster: Cluster) -> None:
    kv1, _ = cluster.nodes
    cluster.configure(
        services.address("store-ip", 60),
        services.redis(cluster, "store-redis"),
        "group store store-ip store-redis",
        "location store-home store 50: kv1",
    )
    cluster.watch("store-redis", 60, 6379)
    sleep(30)
    cluster.run_playbook(CLOSE_FILES, user="ops")
    sleep(80)
    kv1.sudo("crm resource move store kv2")
    cluster.wait_until_idle(then_s=40)
    cluster.collect("crm_report", kv1)
