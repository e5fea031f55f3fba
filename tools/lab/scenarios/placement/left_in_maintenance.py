"""Root leaves the broker in maintenance after a change; when it crashes, the cluster does not notice."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("telemetry", ["iot1", "iot2", "iot3"], timezone="Europe/Helsinki", site_seed=910)
TRUTH = Truth(
    question="The MQTT broker is dead, but the cluster shows no failure and has not restarted it. Why?",
    cause="Root set maintenance=true on mqtt-broker for a change, and never took it back. Its monitor was cancelled, so"
    " nothing recovered it when mosquitto later died of SIGSEGV.",
    fix="Take the resource out of maintenance: `pcs resource meta mqtt-broker maintenance=`.",
    cause_texts=["maintenance"],
    fix_texts=["maintenance=", "maintenance mqtt-broker off", "out of maintenance", "delete-parameter maintenance"],
    deciding_lines=['name="maintenance" value="true"', "status=11/SEGV"],
    false_texts=["was fenced", "no quorum", "failed to start"],
)


def run(cluster: Cluster) -> None:
    _, second, _ = cluster.nodes
    for node in cluster.nodes:
        node.write(
            "/etc/mosquitto/conf.d/site.conf", "listener 1883\nallow_anonymous true\nconnection_messages false\n"
        )
    cluster.configure(
        services.address("mqtt-ip", 51),
        services.unit("mqtt-broker", "mosquitto"),
        "group mqtt mqtt-ip mqtt-broker",
        "location mqtt-home mqtt 50: iot2",
    )
    cluster.watch("mqtt-broker", 51, 1883)
    sleep(15)
    cluster.type_as_root(
        second,
        "pcs resource meta mqtt-broker maintenance=true",
        "echo 'max_queued_messages 5000' >> /etc/mosquitto/conf.d/site.conf",
        "systemctl reload mosquitto",
        "systemctl is-active mosquitto",
    )
    sleep(60)
    second.run("kill -SEGV $(systemctl show -P MainPID mosquitto)")
    cluster.journal.add(second.name, "mosquitto crashes")
    sleep(45)
    cluster.collect("tar", also=["/etc/mosquitto"])
