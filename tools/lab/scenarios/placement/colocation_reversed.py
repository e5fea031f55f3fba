"""A colocation is the wrong way round: disabling the statistics page stops the database."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("bill", ["pg1", "pg2"], token_ms=10_000)
TRUTH = Truth(
    question="We only disabled the statistics page, and the billing database stopped too. Why?",
    cause=(
        "The mandatory colocation col-1 places the group billing with stats-web, the wrong way round; 'pcs resource"
        " disable stats-web' on pg2 left billing no node."
    ),
    fix="Enable stats-web or remove col-1, and colocate stats-web with billing instead.",
    cause_texts=["col-1", "colocat", "must run with stats-web"],
    fix_texts=["col-1", "colocation", "enable stats-web", "start stats-web"],
    deciding_lines=["col-1", "pcs resource disable stats-web"],
    false_texts=["was fenced", "bill-db failed", "bill-db was disabled", "billing was disabled"],
)


def run(cluster: Cluster) -> None:
    pg1, pg2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "bill-fs", "/srv/bill"),
        services.postgres(cluster, "bill-db", "bill-fs", "/srv/bill"),
        services.address("bill-ip", 50),
        services.apache(cluster, "stats-web"),
        "group billing bill-fs bill-db bill-ip",
        "colocation col-1 inf: billing stats-web",
    )
    cluster.watch("bill-db", 50, 5432)
    sleep(25)
    pg2.sudo("pcs resource disable stats-web")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("pcs", pg1)
