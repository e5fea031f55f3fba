"""At a reboot the iSCSI session is logged out while the cluster still has its file system mounted."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("mail", ["mail1", "mail2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We only rebooted mail1. Why did its file system get I/O errors, and need recovery on mail2?",
    cause="Nothing orders Pacemaker after open-iscsi, so systemd stopped both at once. The session was logged out while"
    " the cluster was still stopping the services on /srv/mail, and the file system lost its disk before mail-fs stopped.",
    fix="Order Pacemaker after open-iscsi, through resource-agents-deps.target, and check the file system.",
    cause_texts=["iscsi"],
    fix_texts=["resource-agents-deps", "After=open-iscsi", "After=iscsi"],
    deciding_lines=["Logout of [sid", "I/O error"],
    false_texts=["recorded no failure", "mail2 was fenced", "lost its power"],
)
# Debian's own unit keeps a session whose file system is busy.
PLAIN_LOGOUT = "[Service]\nExecStop=\nExecStop=/sbin/iscsiadm -m node --logoutall=all\n"
SPOOLER = """\
[Unit]
Description=Mail spooler

[Service]
ExecStart=redis-server --port 25 --hz 1 --loglevel warning --dir /srv/mail --save ''
StandardOutput=null
StandardError=journal
ExecStop=sh -c 'sleep 15; dd if=/dev/zero of=/srv/mail/queue bs=64k count=1 conv=fsync status=none'
"""


def prepare(cluster: GuestCluster) -> None:
    """A unit after remote-fs.target, such as nginx, would put Pacemaker after iSCSI by chance; so there is none."""
    device = storage.attach_iscsi(cluster, storage.create_disk(cluster, "mail"))
    cluster.install("/etc/systemd/system/spooler.service", SPOOLER)
    cluster.install("/etc/systemd/system/open-iscsi.service.d/override.conf", PLAIN_LOGOUT)
    cluster.define(
        resources.build_group(
            "mail",
            resources.build_filesystem("mail-fs", device, "/srv/mail"),
            resources.build_primitive("mail-spooler", "systemd:spooler"),
            resources.build_address("mail-ip", 50),
        ),
        resources.prefer_node("mail", "mail1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("mail-ip", 50, 25)
    cluster.wait_until_idle(then_s=5)
    cluster.collect_before()
    cluster.reboot_as_root(first)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second)
