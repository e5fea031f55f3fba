"""A discovery resets the iSCSI record to manual, so the node has no disk after its next boot."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("plans", ["plans1", "plans2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="We rebooted plans2, saw it online, and put plans1 in standby to do the same. The service is down"
    " since. Why?",
    cause="An iSCSI discovery on plans2 rewrote the record of the target with the default node.startup = manual."
    " So plans2 did not log in at its boot and has no disk, and plans-fs could not start there when plans1"
    " went into standby.",
    fix="Set node.startup to automatic on plans2, log in to the target, and clean up plans-fs. Ending the"
    " standby of plans1 brings the service back meanwhile.",
    cause_texts=["node.startup", "no iSCSI session", "did not log in", "not logged in", "iscsiadm -m discovery"],
    fix_texts=["node.startup", "--login"],
    deciding_lines=["node.startup = manual", "iscsiadm: No records found", "iscsiadm -m discovery"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_iscsi(cluster, storage.create_disk(cluster, "plans"))
    storage.order_storage_first(cluster)
    cluster.define(
        resources.build_group(
            "plans",
            resources.build_filesystem("plans-fs", device, "/srv/plans"),
            resources.build_address("plans-ip", 50),
            resources.build_primitive("plans-web", "systemd:nginx"),
        ),
        resources.prefer_node("plans", "plans1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("plans-web", 50, 80)
    cluster.wait_until_idle()
    second.sudo("iscsiadm -m discovery -t sendtargets -p 10.21.0.200")
    second.run("grep -r 'node.startup = manual' /etc/iscsi/nodes")
    cluster.reboot_as_root(second)
    cluster.wait_until_idle()
    cluster.type_as_root(first, "crm_attribute -N plans1 -n standby -v on")
    second.wait_until_logged("Result of start operation for plans-fs")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
