"""The hosts file of one node still has the former address of a backend, where connections time out."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("payroll", ["pay1", "pay2"], hosts=["vault"])
TRUTH = Truth(
    question="The payroll service runs on pay1, but does not start on pay2. Why?",
    cause="/etc/hosts of pay2 maps the backend vault to 10.20.0.99, which does not answer. pay1 has the right address.",
    fix="Correct the line for vault in /etc/hosts on pay2, and clean up pay-app.",
    cause_texts=["/etc/hosts"],
    fix_texts=["/etc/hosts"],
    deciding_lines=["10.20.0.99 vault"],
    false_texts=["was fenced", "recorded no failure"],
)
START = 'said=$(nc -vz -w 4 vault 22 2>&1) || { ocf_exit_reason "$said"; exit 1; }'


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    second.run("sed -i 's/.* vault$/10.20.0.99 vault/' /etc/hosts; iptables -A OUTPUT -d 10.20.0.99 -j DROP")
    agent = services.install_agent(cluster, "payroll", start=START)
    cluster.configure(f"primitive pay-app {agent} {services.OPERATIONS}", "location pay-home pay-app 50: pay1")
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs node standby pay1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first, also=["/etc/hosts"])
