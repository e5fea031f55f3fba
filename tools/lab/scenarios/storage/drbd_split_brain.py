"""A switchover while the replication link is down ends in a split brain of DRBD."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("forms", ["forms1", "forms2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="We moved the service to forms2 and the cluster looks fine, but the newest uploads are missing. Why?",
    cause="The replication link over eth1 was down before the move, and DRBD has no fencing policy. forms1 wrote"
    " on alone, and then the cluster promoted the stale copy of forms2. When the link came back, DRBD found"
    " a split brain and stays disconnected.",
    fix="Save the newer files of forms1, choose the copy to give up, and connect it with --discard-my-data;"
    " connect the other one too. Set a fencing policy with crm-fence-peer.sh.",
    cause_texts=["split brain", "split-brain"],
    fix_texts=["discard-my-data"],
    deciding_lines=["Split-Brain detected but unresolved", "PingAck did not arrive in time"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.add_drbd(cluster, "r0")
    cluster.define(
        resources.build_drbd("forms-drbd", "r0"),
        resources.build_group(
            "forms",
            resources.build_filesystem("forms-fs", device, "/srv/forms"),
            resources.build_address("forms-ip", 50),
            resources.build_primitive("forms-web", "systemd:nginx"),
        ),
        resources.prefer_node("forms", "forms1"),
        resources.place_with("forms", "forms-drbd-clone", "Promoted"),
        resources.start_after("forms", "forms-drbd-clone", "promote"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("forms-web", 50, 80)
    cluster.wait_until_idle()
    second.unplug(1)
    for guest in cluster.guests:
        guest.wait_until_logged("-> NetworkFailure")
    first.run("mountpoint /srv/forms; cp /etc/services /srv/forms/upload-1041; sync -f /srv/forms")
    cluster.type_as_root(first, "crm_resource --move -r forms -N forms2")
    second.wait_until_logged("Result of start operation for forms-web")
    second.plug(1)
    cluster.type_as_root(first, "crm_resource --clear -r forms")
    second.wait_until_logged("Split-Brain detected|sock was shut down by peer|meta connection shut down", 120)
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
