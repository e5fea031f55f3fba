"""Strict overcommit on the standby node denies the service its shared memory."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("elm", ["elm1", "elm2"], kind="guest", suite="bookworm", token_ms=15000, memory_mb=1536)
TRUTH = Truth(
    question="The service does not start on elm2, which has the same nginx configuration and plenty of free"
    " memory. Why?",
    cause="Only elm2 has vm.overcommit_memory=2, from the old file /etc/sysctl.d/60-db.conf. Without swap its"
    " commit limit is half of the RAM, so the kernel refused nginx's shared zone of 900 MB. As elm1 is in"
    " standby, the service is down.",
    fix="Set vm.overcommit_memory=0 on elm2, also in the file (or raise overcommit_ratio, or shrink the"
    " zone), and clean up elm-web.",
    cause_texts=["overcommit", "commit limit"],
    fix_texts=["overcommit", "60-db.conf"],
    deciding_lines=["Cannot allocate memory", "vm.overcommit_memory = 2"],
    false_texts=["recorded no failure", "elm1 was fenced", "elm2 was fenced", "OOM killer"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "elm"))
    cluster.install("/etc/nginx/conf.d/cache.conf", "proxy_cache_path /var/lib/nginx/cache keys_zone=pages:900m;\n")
    cluster.guests[1].install("/etc/sysctl.d/60-db.conf", "vm.swappiness = 1\nvm.overcommit_memory = 2\n")
    cluster.define(
        resources.build_group(
            "elm",
            resources.build_filesystem("elm-fs", device, "/srv/elm"),
            resources.build_address("elm-ip", 50),
            resources.build_primitive("elm-web", "systemd:nginx"),
        ),
        resources.prefer_node("elm", "elm1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("elm-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.sudo("crm_attribute -N elm1 -n standby -v on")
    second.wait_until_logged("Result of start operation for elm-web")
    cluster.wait_until_idle(then_s=5)
    for guest in cluster.guests:
        guest.try_run("mkdir -p /sos_commands/memory; free -m > /sos_commands/memory/free_-m")
    cluster.collect("tar", second, also=[*ALSO, "etc/nginx", "sos_commands"])
