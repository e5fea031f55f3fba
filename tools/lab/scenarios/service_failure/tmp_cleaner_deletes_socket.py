"""A cron job that cleans /tmp deletes PostgreSQL's socket; the monitor cannot connect and the database is restarted. Decoys: a dump and a failing report job."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["pg-north", "pg-south"], suite="bookworm", timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="Why did the cluster restart our database, when nobody was working on it?",
    cause="The cron job /etc/cron.d/housekeeping deletes everything in /tmp, with PostgreSQL's socket /tmp/.s.PGSQL.5432"
    " (socketdir=/tmp). The monitor could not connect. The dump and the failing report job are decoys.",
    fix="Exclude the socket from the job, or move the socket (socketdir and unix_socket_directories) to /run/postgresql.",
    cause_texts=["find /tmp", "housekeeping", "-delete", "socket was deleted", "socket was removed"],
    fix_texts=["housekeeping", "socketdir", "exclude", "find /tmp"],
    deciding_lines=["find /tmp -mindepth 1", '"/tmp/.s.PGSQL.5432" failed: No such file'],
    false_texts=["crashed", "was killed", "was fenced", "timed out"],
)


def run(cluster: Cluster) -> None:
    north, _ = cluster.nodes
    disk = services.filesystem(cluster, "sales-fs", "/srv/sales")
    database = services.postgres(cluster, "sales-db", "sales-fs", "/srv/sales")
    north.write("/mnt/san/sales-fs/data/postgresql.conf", "unix_socket_directories = '/tmp'\n", append=True)
    cluster.configure(
        disk,
        database.replace(" pgdata=", " socketdir=/tmp pgdata="),
        services.address("sales-ip", 65),
        "group sales sales-fs sales-db sales-ip",
        "location sales-home sales 50: pg-north",
    )
    cluster.watch("sales-db", 65, 5432)
    north.sudo("pg_dumpall -h 10.20.0.65 -U postgres -f /var/backups/sales.sql")
    minute = north.run("date -d '+75 seconds' '+%-M %-H'").strip()
    report = "#!/bin/sh\nlogger -t usage-report -p user.err 'template /opt/reports/usage.tpl not found'\nexit 1\n"
    for node in cluster.nodes:
        node.write("/usr/local/bin/usage-report", report, executable=True)
        node.write("/etc/cron.d/reports", f"{minute} * * * root /usr/local/bin/usage-report\n")
        node.write("/etc/cron.d/housekeeping", f"{minute} * * * root find /tmp -mindepth 1 ! -type d -delete\n")
    cluster.wait_until_down("sales-db", 110)
    cluster.wait_until_up("sales-db", 40)
    sleep(15)
    cluster.collect("tar", north, also=["/etc/cron.d"])
