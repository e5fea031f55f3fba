"""A chmod on the passive node takes the group's read access to redis.conf away, so Redis cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("carts", ["cart1", "cart2"], suite="bookworm")
TRUTH = Truth(
    question="We put cart1 in standby, and Redis did not start on cart2. Why?",
    cause="/etc/redis/redis.conf belongs to root and the group redis. It got the mode 600 on cart2, so the user redis"
    " cannot read it. The same change to /etc/crontab is harmless.",
    fix="Let the group redis read /etc/redis/redis.conf on cart2 again, and clean up carts-redis.",
    cause_texts=["chmod 600 /etc/redis/redis.conf", "permissions of /etc/redis/redis.conf"],
    fix_texts=["chmod g+r", "chmod 640", "access to /etc/redis/redis.conf"],
    deciding_lines=["chmod 600 /etc/redis/redis.conf", "can't open config file"],
    false_texts=["syntax error", "was fenced", "permissions of /etc/crontab"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("chown root:redis /etc/redis/redis.conf")
    cluster.configure(
        services.address("carts-ip", 60),
        services.redis(cluster, "carts-redis"),
        "group carts carts-ip carts-redis",
        "location carts-home carts 50: cart1",
    )
    cluster.watch("carts-redis", 60, 6379)
    second.sudo("chmod 600 /etc/redis/redis.conf")
    second.sudo("chmod 600 /etc/crontab")
    sleep(30)
    first.sudo("crm node standby cart1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")
