"""/var/lib/pacemaker was copied back with cp -r after work on the disk and belongs to root; Pacemaker does not start on that node, which cannot take over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["cache-a", "cache-b"], suite="bookworm", timezone="America/Chicago")
TRUTH = Truth(
    question="After work on its disk cache-b does not come back into the cluster, and Redis was down when we put cache-a in standby. Why?",
    cause="/var/lib/pacemaker was copied with `cp -r` on cache-b, so cib.xml belongs to root and not to hacluster."
    " pacemaker-based cannot use it and keeps exiting, so the node never joins.",
    fix="`chown -R hacluster:haclient /var/lib/pacemaker` on cache-b, then restart Pacemaker there.",
    cause_texts=["cib.xml", "/var/lib/pacemaker/cib", "hacluster", "cp -r"],
    fix_texts=["chown", "hacluster:haclient", "owned by hacluster"],
    deciding_lines=["must be owned", "Cannot start CIB", "cp -r /var/lib/pacemaker.old"],
    false_texts=["authkey", "firewall", "redis failed"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("sess-ip", 61),
        services.redis(cluster, "sess-redis"),
        "group sess sess-ip sess-redis",
        "location sess-home sess 50: cache-a",
    )
    cluster.watch("sess-redis", 61, 6379)
    second.sudo("pcs cluster stop")
    second.sudo("mv /var/lib/pacemaker /var/lib/pacemaker.old")
    second.sudo("cp -r /var/lib/pacemaker.old /var/lib/pacemaker")
    second.boot_s = 8
    second.reboot(wait=False)
    sleep(45)
    first.sudo("pcs node standby cache-a")
    sleep(20)
    cluster.collect("tar", first)
