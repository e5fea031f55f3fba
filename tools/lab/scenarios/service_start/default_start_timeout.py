"""Apache has no start timeout of its own, and needs longer than the default of 20 seconds on the second node."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill1", "bill2"], suite="bookworm")
TRUTH = Truth(
    question="We put bill1 in standby, and Apache did not start on bill2. Why?",
    cause="billing-web defines no start operation, so Pacemaker used its default timeout of 20 seconds instead of the"
    " 40 seconds that the agent recommends. Apache waits 30 seconds for a passphrase on bill2, which is not logged.",
    fix="Add a start operation with a timeout of at least 40 seconds to billing-web, and clean up the resource.",
    kind="hidden cause",
    cause_texts=["recommends 40 seconds"],
    fix_texts=["recommended 40 seconds"],
    deciding_lines=["timed out after 20s"],
    false_texts=["was fenced", "Apache crashed"],
)
TLS = """SSLPassPhraseDialog exec:/usr/local/bin/fetch-passphrase
<VirtualHost *:443>
    SSLEngine on
    SSLCertificateFile /etc/apache2/billing.crt
    SSLCertificateKeyFile /etc/apache2/billing.key
</VirtualHost>
"""


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        delay = 30 if node is second else 0
        node.write("/usr/local/bin/fetch-passphrase", f"#!/bin/sh\nsleep {delay}\necho example\n", executable=True)
        node.write("/etc/apache2/conf-enabled/billing.conf", TLS)
        node.run(
            f"a2enmod ssl && openssl req -x509 -newkey rsa:2048 -subj /CN={node.name} -passout pass:example"
            " -addext basicConstraints=CA:FALSE -keyout /etc/apache2/billing.key -out /etc/apache2/billing.crt"
        )
    cluster.configure(
        services.address("billing-ip", 50),
        services.apache(cluster, "billing-web").replace(" op start timeout=100s", ""),
        "group billing billing-ip billing-web",
        "location billing-home billing 50: bill1",
    )
    cluster.watch("billing-web", 50, 80)
    cluster.wait_until_idle(then_s=15)
    first.sudo("crm node standby bill1")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar")
