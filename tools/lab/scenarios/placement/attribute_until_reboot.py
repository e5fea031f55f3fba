"""A rule needs a node attribute that was set with the lifetime reboot; the passive node loses it at its reboot and cannot take over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["oak", "elm"], suite="bullseye", timezone="Europe/London")
TRUTH = Truth(
    question="We put oak in standby for its patches. Why did elm not take over Redis?",
    cause="The rule of sessions-zone allows the group only where the attribute zone is prod. The attribute was set with"
    " --lifetime reboot, so elm lost it at its reboot.",
    fix="Set it for good on both nodes: `crm node attribute elm set zone prod`.",
    cause_texts=["attribute zone", "zone=prod", "lifetime reboot", "not_defined zone"],
    fix_texts=["set zone prod", "zone=prod", "--name zone", "-n zone"],
    deciding_lines=["--lifetime reboot", "sessions-zone"],
    false_texts=["was fenced", "failed to start", "no quorum"],
)


def run(cluster: Cluster) -> None:
    oak, elm = cluster.nodes
    for node in cluster.nodes:
        oak.sudo(f"crm_attribute --node {node.name} --name zone --update prod --lifetime reboot")
    cluster.configure(
        services.address("sessions-ip", 50),
        services.redis(cluster, "sessions-redis"),
        "group sessions sessions-ip sessions-redis",
        "location sessions-home sessions 50: oak",
        "location sessions-zone sessions rule -inf: not_defined zone or zone ne prod",
    )
    cluster.watch("sessions-redis", 50, 6379)
    sleep(15)
    elm.reboot()
    cluster.wait_until_idle(then_s=20)
    oak.sudo("crm node standby oak")
    sleep(35)
    cluster.collect("tar", oak)
