"""Redis needs 50 s for its last save and has a stop timeout of 20 s, so a planned cluster stop ends in fencing."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sess", ["kv-a", "kv-b"], token_ms=10_000)
TRUTH = Truth(
    question="We ran pcs cluster stop on kv-a for planned work and the node was reset. Why?",
    cause=(
        "The stop of sess-redis did not finish within its timeout of 20 s; a failed stop leads to fencing, so kv-b"
        " reset kv-a and took over. Redis needed about 50 s for its last save (the bundle shows the timeout, not the"
        " save)."
    ),
    fix="Raise the stop timeout of sess-redis above the time that Redis needs.",
    cause_texts=[
        "stop timeout",
        "stop timed out",
        "timed out after 20",
        "Timed out after 20",
        "timeout of 20",
        "within 20",
        "not stop in time",
        "stop of sess-redis timed out",
    ],
    fix_texts=["stop timeout", "timeout=", "aise the timeout", "ncrease the timeout", "longer timeout"],
    deciding_lines=[
        "Result of stop operation for sess-redis on kv-a: Timed out after 20s",
        "kv-a will be fenced: sess-redis failed there",
        'name="stop" timeout="20s"',
    ],
    false_texts=["kv-a crashed", "kv-b was fenced", "network failure"],
)


def run(cluster: Cluster) -> None:
    kv_a, kv_b = cluster.nodes
    kv_a.boot_s = 25  # not back before its fencing is confirmed
    redis = services.redis(cluster, "sess-redis").replace("stop timeout=100s", "stop timeout=20s")
    cluster.configure(
        services.address("sess-ip", 50),
        redis,
        "group sess sess-ip sess-redis",
        "location sess-home sess 50: kv-a",
    )
    cluster.watch("sess-redis", 50, 6379)
    kv_a.run("seq 5000 | sed 's/.*/SET s& x/' | redis-cli")
    kv_a.run("redis-cli config set rdb-key-save-delay 10000")  # a save now takes 50 s
    sleep(30)
    kv_a.sudo("pcs cluster stop")
    kv_a.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("pcs", kv_b)
