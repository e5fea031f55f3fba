"""After an upgrade the passive node has the packaged redis.conf, which listens on the loopback only; after a standby all is green while clients are refused. Decoys: a node attribute and a cron restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["maple", "cedar"], suite="bookworm", timezone="America/Toronto")
TRUTH = Truth(
    question="Since maple is in standby, clients cannot connect to Redis, but the cluster shows it as started. Why?",
    cause="On cedar redis.conf.dpkg-dist was moved over /etc/redis/redis.conf, so Redis binds to 127.0.0.1 only (and is"
    " in protected mode). The node attribute and the restart of cron are decoys.",
    fix="Set bind and protected-mode in cedar's /etc/redis/redis.conf as on maple, and restart sess-redis.",
    cause_texts=["bind 127.0.0.1", "redis.conf", "loopback"],
    fix_texts=["bind 0.0.0.0", "/etc/redis/redis.conf", "protected-mode"],
    deciding_lines=["bind 127.0.0.1", "redis.conf.dpkg-dist"],
    false_texts=["recorded no failure", "firewall", "was fenced"],
)


def run(cluster: Cluster) -> None:
    maple, cedar = cluster.nodes
    cedar.run("cp -p /etc/redis/redis.conf /etc/redis/redis.conf.dpkg-dist")
    cluster.configure(
        services.address("sess-ip", 69),
        services.redis(cluster, "sess-redis"),
        "group sessions sess-ip sess-redis",
        "location sessions-home sessions 50: maple",
    )
    cluster.watch("sess-redis", 69, 6379)
    sleep(10)
    cedar.sudo("mv /etc/redis/redis.conf.dpkg-dist /etc/redis/redis.conf")
    sleep(25)
    maple.sudo("crm node attribute cedar set rack b4")
    cedar.sudo("systemctl restart cron")
    sleep(10)
    maple.sudo("crm node standby maple")
    cluster.wait_until_idle(then_s=40)
    cluster.collect("tar", cedar, also=["/etc/redis"])
