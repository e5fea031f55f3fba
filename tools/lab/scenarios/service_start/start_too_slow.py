"""Redis's data have grown and take 30 s to load, but the start timeout is 15 s; a move exposes it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sess", ["kv1", "kv2"], token_ms=10_000)
TRUTH = Truth(
    question="After we put kv1 in standby, Redis started on neither node. Why?",
    cause=(
        "Redis was still loading its RDB file (it needs about 30 s) when the start timeout of 15 s ran out, on kv2"
        " and then on kv1. The bundle shows the loading and the timeout, not how long a full load takes."
    ),
    fix="Raise the start timeout of sess-redis and clean it up.",
    cause_texts=[
        "Loading RDB",
        "still loading",
        "start timeout",
        "timeout of 15",
        "after 15 s",
        "after 15s",
        "within 15",
        "timeout=15",
    ],
    fix_texts=["start timeout", "raise the timeout", "increase the timeout", "longer timeout", "timeout="],
    deciding_lines=["Loading RDB produced by version", "Timed out after 15s"],
    false_texts=["was fenced", "sess-fs failed", "Redis crashed"],
)

# A delay for each key stands in for the size of the data.
SLOW_LOADING = "syslog-enabled yes\nkey-load-delay 10000\nloading-process-events-interval-bytes 1024\n"


def run(cluster: Cluster) -> None:
    kv1, _ = cluster.nodes
    disk = services.filesystem(cluster, "sess-fs", "/var/lib/redis")
    redis = services.redis(cluster, "sess-redis").replace("start timeout=100s", "start timeout=15s")
    kv1.run("chown redis:redis /mnt/san/sess-fs")
    for node in cluster.nodes:
        node.write("/etc/redis/redis.conf", SLOW_LOADING, append=True)
    cluster.configure(
        disk,
        redis,
        services.address("sess-ip", 50),
        "group sess sess-fs sess-redis sess-ip",
        "location sess-home sess 50: kv1",
    )
    cluster.watch("sess-redis", 50, 6379)
    kv1.run("""redis-cli eval "for i=1,3000 do redis.call('set','s'..i,'session-'..i) end" 0; redis-cli save""")
    sleep(15)
    kv1.sudo("crm node standby kv1")
    cluster.wait_until_idle(then_s=5)
    kv1.sudo("crm node online kv1")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", kv1)
