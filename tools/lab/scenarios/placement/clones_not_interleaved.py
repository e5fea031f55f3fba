"""Two ordered clones are not interleaved; the reboot of the idle node restarts HAProxy on the active node too."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["lb01", "lb02"], suite="bullseye", timezone="Asia/Singapore")
TRUTH = Truth(
    question="We only rebooted the idle node lb02. Why was the site interrupted on lb01?",
    cause="proxy-clone is ordered after cache-clone and the clones lack interleave=true, so every HAProxy instance"
    " depends on every memcached instance. When lb02's memcached stops or starts, HAProxy on lb01 is restarted.",
    fix="Set the meta attribute interleave=true on the clones.",
    cause_texts=["interleave", "cache-then-proxy", "required cache-clone"],
    fix_texts=["interleave=true", "interleave true", "interleave -v true"],
    deciding_lines=["due to required cache-clone running", "cache-then-proxy"],
    false_texts=["was fenced", "haproxy failed", "lost quorum"],
)


def run(cluster: Cluster) -> None:
    lb01, lb02 = cluster.nodes
    cluster.configure(
        services.unit("cache", "memcached"),
        services.haproxy(cluster, "proxy"),
        services.address("edge-ip", 62),
        "clone cache-clone cache",
        "clone proxy-clone proxy",
        "order cache-then-proxy Mandatory: cache-clone proxy-clone",
        "colocation ip-with-proxy inf: edge-ip proxy-clone",
        "location ip-home edge-ip 50: lb01",
    )
    cluster.watch("proxy", 62, 80)
    services.delay_start(lb02, "memcached", 10)
    sleep(15)
    lb02.reboot()
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", lb01)
