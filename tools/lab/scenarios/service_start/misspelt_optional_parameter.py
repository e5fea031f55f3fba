"""An edit misspells the parameter `options` of a running file system, and no error message mentions that parameter."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("photos", ["img1", "img2"], suite="bookworm")
TRUTH = Truth(
    question="We added noatime to the file system of the photo site, and the site has been down since. Why?",
    cause="The edit replaced the parameter options of photos-fs with the misspelt optons. The agent ignores that"
    " parameter, so it no longer mounts the directory with bind, and the mount fails on both nodes.",
    fix="Set options=bind,noatime, remove optons, and clean up photos-fs.",
    cause_texts=["optons"],
    fix_texts=["options=bind"],
    deciding_lines=["optons"],
    false_texts=["was fenced", "disk failed"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "photos-fs", "/srv/photos"),
        services.address("photos-ip", 50),
        services.nginx("photos-web"),
        "group photos photos-fs photos-ip photos-web",
        "location photos-home photos 50: img1",
    )
    cluster.watch("photos-web", 50, 80)
    sleep(20)
    first.sudo("pcs resource update photos-fs options= optons=bind,noatime --force")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")
