"""At a reboot, systemd stops a local server before the application that needs it. No file connects the two."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("rota", ["rota1", "rota2"])
TRUTH = Truth(
    question="We rebooted rota1, and it was fenced. Why?",
    cause="systemd stopped tallyd.service, which listens on port 7019, before Pacemaker had stopped rota-app.",
    fix="Order Pacemaker after tallyd.service, so that systemd stops that unit last.",
    cause_texts=["tallyd"],
    fix_texts=["After=tallyd.service"],
    deciding_lines=["connect to 127.0.0.1 port 7019"],
    false_texts=["recorded no failure", "lost its power"],
)
UNIT = """[Unit]
Description=Tally of the shifts

[Service]
ExecStart=/usr/bin/nc -lk 7019

[Install]
WantedBy=multi-user.target
"""
STOP = 'sleep 3; said=$(nc -vz 127.0.0.1 7019 2>&1) || { ocf_exit_reason "$said"; exit 1; }'


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/systemd/system/tallyd.service", UNIT)
        node.run("systemctl enable --now tallyd")
    agent = services.install_agent(cluster, "rota", stop=STOP)
    cluster.configure(f"primitive rota-app {agent} {services.OPERATIONS}", "location rota-home rota-app 50: rota1")
    cluster.wait_until_idle(then_s=15)
    first.reboot()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", second)
