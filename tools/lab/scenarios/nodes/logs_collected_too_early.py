"""The logs of one node were collected before the service failed there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("agenda", ["agenda1", "agenda2"])
TRUTH = Truth(
    question="The web server was briefly down on agenda2. Why?",
    cause="nginx was killed on agenda2, but the logs of that node end earlier.",
    fix="Collect the logs of agenda2 again.",
    kind="hidden cause",
    cause_texts=["logs of `agenda2` end"],
    fix_texts=["agenda2"],
    deciding_lines=["Unexpected result (Not running"],
    false_texts=["was fenced", "recorded no failure", "crashed"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    if "agenda2" in first.run("crmadmin --dc_lookup"):  # the complete logs must be those of the DC
        second.run("systemctl restart pacemaker")
        second.wait_until_joined()
    cluster.configure(
        services.address("agenda-ip", 50),
        services.nginx("agenda-web"),
        "group agenda agenda-ip agenda-web",
        "location agenda-home agenda 200: agenda2",
    )
    cluster.watch("agenda-web", 50, 80)
    second.run("cp -a /var/log /root/log")
    sleep(90)
    second.sudo("pkill -9 nginx")
    sleep(30)
    second.run("cp -a --remove-destination /root/log/. /var/log")
    cluster.collect("tar", first)
