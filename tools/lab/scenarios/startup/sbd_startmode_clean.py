"""With SBD_STARTMODE=clean, a fenced node boots without sbd and Pacemaker."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("maple", ["maple1", "maple2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="Our fencing test of maple1 worked, but the node has booted and stays pending in the cluster. Why?",
    cause="The slot of maple1 on the sbd disk still has the reset message of the test. With"
    " SBD_STARTMODE=clean, sbd refuses to start, and Pacemaker, which requires it, does not start either."
    " Corosync runs, so the node is pending.",
    fix="Run sbd -d /dev/ubdb message maple1 clear, and restart Corosync and Pacemaker on maple1; or set"
    " SBD_STARTMODE=always.",
    cause_texts=["SBD_STARTMODE", "fencing message", "slot"],
    fix_texts=["message maple1 clear", "message LOCAL clear", "SBD_STARTMODE"],
    deciding_lines=["Found fencing message - aborting start-up", 'SBD_STARTMODE="clean"'],
    false_texts=["recorded no failure", "maple2 was fenced", "lost its power", "fencing failed"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_sbd_disk(cluster))
    cluster.define(
        storage.add_sbd(cluster, device, SBD_STARTMODE="clean"),
        resources.build_group(
            "maple",
            resources.build_address("maple-ip", 50),
            resources.build_primitive("maple-web", "systemd:nginx"),
        ),
        resources.prefer_node("maple", "maple1"),
        properties={"stonith-timeout": "120s"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("maple-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.boot_s = 35
    second.sudo("stonith_admin --reboot maple1")
    first.wait_until_booted(2)
    first.wait_until_logged("Dependency failed for pacemaker", 150)
    cluster.wait_until_up("maple-web")
    sleep(15)
    cluster.collect("tar", second, also=ALSO)
