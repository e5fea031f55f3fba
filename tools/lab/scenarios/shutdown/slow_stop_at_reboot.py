"""An application needs 50 s to stop and has a stop timeout of 20 s; an orderly reboot of its node ends in a fencing."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["slapp01", "slapp02"], timezone="Europe/Berlin", site_seed=1002)
TRUTH = Truth(
    question="We rebooted slapp01 in the normal way, and the cluster shot it in the middle of the shutdown. Why?",
    cause="The stop of rsc_orderd has a timeout of 20 s, and orderd needs 50 s to write out its queue. At the reboot the stop timed"
    " out, and a failed stop leads to fencing. The timeout was too short from the beginning.",
    fix="Raise the timeout of the stop of rsc_orderd well above 50 s.",
    cause_texts=[
        "stop of rsc_orderd timed out",
        "stop timed out",
        "stop timeout",
        "did not stop within",
        "timed out after 20",
    ],
    fix_texts=["op stop timeout", "stop timeout", "timeout of the stop"],
    deciding_lines=["Result of stop operation for rsc_orderd on slapp01", "writing out the queue"],
    false_texts=["fencing failed", "lost its power", "slapp02 was fenced", "network failure"],
)
PROGRAM = """\
#!/usr/bin/python3
import signal, socket, sys, time

def stop(*_):
    for left in range(10, 0, -1):
        print(f"writing out the queue, {left * 412} orders left", flush=True)
        time.sleep(5)
    sys.exit()

signal.signal(signal.SIGTERM, stop)
server = socket.create_server(("", 7100))
print("orderd 4.2 listens on port 7100", flush=True)
while True:
    server.accept()[0].close()
"""
UNIT = "[Unit]\nDescription=Order dispatcher\n[Service]\nExecStart=/opt/orders/orderd\nTimeoutStopSec=180\n"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write("/opt/orders/orderd", PROGRAM, executable=True)
        node.write("/etc/systemd/system/orderd.service", UNIT)
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.address("rsc_ip", 62),
        "primitive rsc_orderd systemd:orderd op monitor interval=15s timeout=60s op start timeout=60s op stop timeout=20s",
        "group grp_orders rsc_ip rsc_orderd",
        "location loc_orders grp_orders 50: slapp01",
    )
    cluster.watch("rsc_orderd", 62, 7100)
    sleep(45)
    cluster.type_as_root(first, "crm status", "systemctl reboot")
    sleep(60)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crmsh", second)
