"""DRBD's fencing constraint outlives a short loss of the link, and blocks a switchover."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("birch", ["birch1", "birch2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We put birch1 in standby and the service did not come up on birch2, although DRBD was in sync. Why?",
    cause="During a short loss of the replication link, DRBD's handler crm-fence-peer.sh added the constraint"
    " drbd-fence-by-handler-r0-birch-drbd-clone, which allows promotion only on birch1. r0 has no handler"
    " that unfences, so it stayed after the resync, and birch2 may not be promoted.",
    fix="Check that birch2 is UpToDate, delete the constraint, and add crm-unfence-peer.sh as"
    " after-resync-target. Ending the standby also brings the service back.",
    cause_texts=["drbd-fence-by-handler", "crm-fence-peer"],
    fix_texts=["drbd-fence-by-handler", "crm-unfence-peer"],
    deciding_lines=["drbd-fence-by-handler-r0-birch-drbd-clone", "PingAck did not arrive in time"],
    false_texts=["recorded no failure", "birch1 was fenced", "birch2 was fenced", "split brain"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]
OPTIONS = 'disk { fencing resource-only; }\nhandlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh --timeout 20"; }'


def prepare(cluster: GuestCluster) -> None:
    device = storage.add_drbd(cluster, "r0", OPTIONS)
    cluster.define(
        resources.build_drbd("birch-drbd", "r0"),
        resources.build_group(
            "birch",
            resources.build_filesystem("birch-fs", device, "/srv/birch"),
            resources.build_address("birch-ip", 50),
            resources.build_primitive("birch-web", "systemd:nginx"),
        ),
        resources.prefer_node("birch", "birch1"),
        resources.place_with("birch", "birch-drbd-clone", "Promoted"),
        resources.start_after("birch", "birch-drbd-clone", "promote"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("birch-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.unplug(1)
    first.wait_until_logged("(?s)PingAck did not.*fence-peer helper returned", 150)
    first.run("cp /etc/services /srv/birch/index; sync /srv/birch/index")
    first.plug(1)
    first.wait_until_logged("(?s)PingAck did not.*Resync done", 120)
    cluster.wait_until_idle(then_s=15)
    cluster.type_as_root(first, "crm_attribute -N birch1 -n standby -v on")
    cluster.wait_until_down("birch-web")
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=ALSO)
