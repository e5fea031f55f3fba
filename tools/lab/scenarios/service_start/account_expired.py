"""The application's account has expired on both nodes; the running process does not mind, but after a move su is refused. Decoys: a CIB backup and a changed recheck interval."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tariff", ["blrapp1", "blrapp2"], suite="bookworm", timezone="Asia/Kolkata")
TRUTH = Truth(
    question="After a planned move the rating service starts on neither node. Why?",
    cause="The account rateadm, to which the agent changes with su, has passed its expiry date on both nodes."
    " The CIB backup and the recheck interval are decoys.",
    fix="Run `chage -E -1 rateadm` on both nodes, and clean up.",
    cause_texts=["account has expired", "rateadm has expired", "account expired"],
    fix_texts=["chage", "usermod -e", "--expiredate"],
    deciding_lines=["account has expired", "rateadm has expired"],
    false_texts=["timed out", "not installed", "wrong password"],
)
START = "su rateadm -c 'memcached -d -m 8 -t 1 -p 7400 -P ~rateadm/rating.pid' || exit 1"
STOP = 'kill "$(cat ~rateadm/rating.pid)"; sleep 2'


def run(cluster: Cluster) -> None:
    app1, _app2 = cluster.nodes
    for node in cluster.nodes:
        node.run("useradd -m -u 1500 -s /bin/sh rateadm")
    agent = services.install_agent(cluster, "rating", start=START, stop=STOP)
    cluster.configure(
        services.address("rating-ip", 50),
        f"primitive rating {agent} {services.OPERATIONS}",
        "group billing rating-ip rating",
        "location billing-home billing 50: blrapp1",
    )
    cluster.watch("rating", 50, 7400)
    for node in cluster.nodes:  # the date passes
        node.run(r"sed -i -E '/^rateadm:/ s/::$/:'$(($(date +%s) / 86400 - 1)):/ /etc/shadow")
    sleep(15)
    app1.sudo("crm configure save /root/cib-backup.crm")
    app1.sudo("crm configure property cluster-recheck-interval=10min")
    sleep(15)
    app1.sudo("crm resource move billing blrapp2")
    cluster.wait_until_idle(then_s=15)
    app1.sudo("crm resource clear billing")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", app1, also=["/usr/lib/ocf/resource.d/site"])
