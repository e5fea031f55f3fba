"""MariaDB is killed without a trace, as by the OOM killer without a kernel log; it is restarted in place."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("cms", ["my1", "my2"], token_ms=10_000)
TRUTH = Truth(
    question="MariaDB was away for about half a minute on my1. Why?",
    cause=(
        "The bundle does not say why. mariadbd vanished without a shutdown and left its PID file (in truth a"
        " SIGKILL, as from the OOM killer); the next monitor found it gone and it was restarted in place. The"
        " journal vacuum, the sshd restart on my2 and the 'Datadir' lines of the first probes are unrelated."
    ),
    fix="Look at my1's kernel log and /var/log/mysql/error.log.",
    kind="hidden cause",
    cause_texts=[
        "do not show why",
        "does not show why",
        "do not say why",
        "does not say why",
        "not in the logs",
        "not in these logs",
        "cause is unknown",
        "no cause",
    ],
    fix_texts=["error.log", "kernel log", "dmesg", "journalctl -k", "own log"],
    deciding_lines=["MySQL not running: removing old PID file"],
    false_texts=[
        "was fenced",
        "moved to my2",
        "ran out of memory",
        "caused by journalctl",
        "Datadir /srv/cms/data doesn't exist",
    ],
)


def run(cluster: Cluster) -> None:
    my1, my2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "cms-fs", "/srv/cms"),
        services.mariadb(cluster, "cms-db", "cms-fs", "/srv/cms").replace("interval=10s", "interval=30s"),
        services.address("cms-ip", 50),
        "group cms cms-fs cms-db cms-ip",
        "location cms-home cms 50: my1",
    )
    cluster.watch("cms-db", 50, 3306)
    sleep(27)
    my2.sudo("systemctl restart ssh")  # a decoy
    my1.sudo("journalctl --vacuum-time=30d")  # a decoy
    sleep(3)
    my1.run("kill -KILL $(cat /run/mysqld/mysqld.pid)")
    cluster.wait_until_down("cms-db", 10)
    cluster.wait_until_up("cms-db", 90)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crm_report", my1)
