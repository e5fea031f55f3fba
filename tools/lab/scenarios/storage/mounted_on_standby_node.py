"""The shared disk is left mounted on a node in standby mode, and then the web server fails to start on the other node."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("files", ["files1", "files2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="The file service did not come back after a restart. How do we get it running again?",
    cause="A misspelt directive was added to nginx.conf on files1, and files2 cannot take over because it is in standby"
    " mode. The shared disk is also mounted manually on files2. That mount is a danger, but it is not the cause.",
    fix="Correct nginx.conf on files1, and clean up files-web. Unmount /mnt on files2 before that node takes over.",
    cause_texts=["worker_prioity"],
    fix_texts=["nginx.conf"],
    deciding_lines=["unknown directive"],
    false_texts=["recorded no failure", "was fenced"],
)
DEVICE = "/dev/ubdb"


def prepare(cluster: GuestCluster) -> None:
    storage.attach_shared(cluster, storage.create_disk(cluster, "files"))
    cluster.define(
        resources.build_group(
            "files",
            resources.build_filesystem("files-fs", DEVICE, "/srv/files"),
            resources.build_address("files-ip", 50),
            resources.build_primitive("files-web", "systemd:nginx"),
        ),
        resources.prefer_node("files", "files1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("files-web", 50, 80)
    cluster.wait_until_idle()
    second.sudo("crm_standby --node files2 --update on")
    second.sudo(f"mount -o ro,noload {DEVICE} /mnt")
    sleep(10)
    first.sudo("sed -i '1i worker_prioity -5;' /etc/nginx/nginx.conf")
    first.sudo("crm_resource --resource files-web --restart --timeout 40s")
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", first)
