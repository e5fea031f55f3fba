"""PostgreSQL with streaming replication, under ocf:heartbeat:pgsql."""

import shlex

from tools.lab import network, services
from tools.lab.node import Node
from tools.lab.trial.databases.engine import MONITOR_PASSWORD, REPLICATION_PASSWORD, VOLUME, Change, Server
from tools.lab.trial.databases.sessions import USER, PostgresSession

DATA, STATE = f"{VOLUME}/pgdata", "/var/lib/postgresql/tmp"
ACCESS_FILE = "/etc/postgresql/ha/pg_hba.conf"
AS_OWNER = "runuser -u postgres --"
SETTINGS = f"""\
hba_file = '{ACCESS_FILE}'
listen_addresses = '*'
shared_buffers = 16MB
min_wal_size = 2MB
max_wal_size = 32MB
wal_keep_size = 32MB
wal_sender_timeout = 10s
wal_receiver_timeout = 10s
wal_retrieve_retry_interval = 2s
archive_mode = on
archive_command = '/usr/local/bin/ship-wal %p'
log_line_prefix = '%m [%p] %q%u@%d '
"""
ACCESS = f"""\
local all postgres peer
local all monitor scram-sha-256
host all {USER} 10.20.0.0/24 trust
host replication replicator 10.20.0.0/24 scram-sha-256
"""
SCHEMA = f"""\
CREATE ROLE {USER} LOGIN; CREATE ROLE monitor LOGIN PASSWORD '{MONITOR_PASSWORD}';
CREATE ROLE replicator LOGIN REPLICATION PASSWORD '{REPLICATION_PASSWORD}';
CREATE TABLE records (n int PRIMARY KEY, note text); ALTER TABLE records OWNER TO {USER}; CREATE TABLE batch (t text)
"""
ARCHIVE_AWAY = "/run/archive-away"
SHIP_WAL = f"#!/bin/sh\nwhile [ -e {ARCHIVE_AWAY} ]; do sleep 1; done\n"


class Pgsql(Server):
    """The mode is the agent's rep_mode."""

    session = PostgresSession
    client_parameter, client = "psql", "/usr/local/bin/psql"

    def install(self) -> str:
        first, second = self.cluster.nodes[:2]
        programs, config = services.find_postgres_programs(self.cluster), self.service.config
        for node in self.cluster.nodes:
            node.write(config, f"{SETTINGS}log_timezone = '{self.plan.zone}'\n")
            node.write(ACCESS_FILE, ACCESS)
            node.write("/usr/local/bin/ship-wal", SHIP_WAL, executable=True)
            node.write("/var/lib/postgresql/.pgpass", f"*:*:*:replicator:{REPLICATION_PASSWORD}\n")
            node.run("cd /var/lib/postgresql; chown postgres: .pgpass; chmod 600 .pgpass")
            node.run(f"ln -s {programs}/{{psql,pg_ctl,pg_basebackup}} /usr/local/bin; chown postgres: {VOLUME}")
        first.run(f"{AS_OWNER} {programs}/initdb -N -A trust --wal-segsize=1 -D {DATA}")
        first.run(f"{AS_OWNER} pg_ctl -D {DATA} -l /dev/null -w start; {self.build_query(SCHEMA)}")
        first.run(f"{AS_OWNER} pg_ctl -D {DATA} -w stop; cp -a {DATA} /mnt/san/{second.name}")
        return (
            f"primitive {self.service.resource} ocf:heartbeat:pgsql params pgctl={programs}/pg_ctl psql={programs}/psql"
            f" pgdata={DATA} config={config} logfile=/var/log/postgresql/postgresql-ha.log tmpdir={STATE}"
            f' rep_mode={self.database.mode} node_list="{first.name} {second.name}" repuser=replicator'
            f" master_ip={network.get_address(self.service.number)} xlog_check_count=1 stop_escalate=24"
            f' monitor_user=monitor monitor_password={MONITOR_PASSWORD} monitor_sql="select 1;"'
        )

    def list_rebuild_commands(self, primary: Node) -> list[str]:
        copy = f"{AS_OWNER} pg_basebackup -h {primary.name} -U replicator -c fast -D {DATA}"
        return [f"rm -rf {DATA}", copy, f"rm -f {STATE}/PGSQL.lock"]

    def list_unlock_commands(self, node: Node) -> list[str]:
        status = f"crm_attribute -N {node.name} -l forever -n {self.service.resource}-data-status -v LATEST"
        return [f"rm -f {STATE}/PGSQL.lock", status]

    def build_query(self, request: str) -> str:
        return f"timeout 20 {AS_OWNER} psql -qc {shlex.quote(request)}"

    def build_load(self) -> str:
        return self.build_query(
            "TRUNCATE batch; INSERT INTO batch SELECT repeat('y', 999) FROM generate_series(1, 3000)"
        )

    def build_promotion(self) -> str:
        return f"{AS_OWNER} pg_ctl -D {DATA} promote"

    def build_address_setting(self, address: str) -> str:
        return f"listen_addresses = '{address}'"

    def expire_replication_password(self) -> Change:
        expire = self.build_query("ALTER ROLE replicator VALID UNTIL 'yesterday'")
        reconnect = self.build_query("SELECT pg_terminate_backend(pid) FROM pg_stat_replication")
        undo = self.build_query("SET synchronous_commit = local; ALTER ROLE replicator VALID UNTIL 'infinity'")
        return Change(f"{expire} && {reconnect}", undo, ("expired password", "password authentication failed"))

    def slow_down_stop(self) -> Change:
        return Change(f"touch {ARCHIVE_AWAY}", f"rm -f {ARCHIVE_AWAY}", ("ship-wal", "archive(r|_command| command)"))
