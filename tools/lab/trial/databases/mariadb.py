"""MariaDB with semi-synchronous replication, under ocf:heartbeat:mariadb."""

import itertools
import shlex

from tools.lab import services
from tools.lab.node import Node
from tools.lab.trial.databases.engine import MONITOR_PASSWORD, REPLICATION_PASSWORD, VOLUME, Change, Server
from tools.lab.trial.databases.sessions import USER, MariadbSession

DATA, BACKUP, LOG = f"{VOLUME}/mysql", "/mnt/san/backup", "/var/log/mysql/error.log"
# The agent means to set log_slave_updates, but drops its second argument.
SETTINGS = f"""\
{services.MARIADB_SETTINGS}datadir={DATA}
log_bin=binlog
relay_log=relay
log_slave_updates
read_only=1
slave_net_timeout=10
innodb_buffer_pool_size=32M
innodb_undo_tablespaces=0
"""
SCHEMA = f"""\
CREATE DATABASE {USER}; CREATE TABLE {USER}.records (n int PRIMARY KEY, note text); CREATE TABLE {USER}.batch (t text);
CREATE USER {USER}@'%'; GRANT SELECT, INSERT ON {USER}.* TO {USER}@'%';
GRANT ALL ON *.* TO monitor@localhost IDENTIFIED BY '{MONITOR_PASSWORD}';
GRANT ALL ON *.* TO replicator@localhost IDENTIFIED BY '{REPLICATION_PASSWORD}';
GRANT REPLICATION SLAVE ON *.* TO replicator@'%' IDENTIFIED BY '{REPLICATION_PASSWORD}';
SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos; SHUTDOWN
"""
SERVER_IDS = itertools.count(11)


class Mariadb(Server):
    """A copy is rebuilt from the first backup and the binary log. With its old id it would skip its own events."""

    session = MariadbSession
    client_parameter, client = "client_binary", "/usr/bin/mariadb"

    def install(self) -> str:
        first, second = self.cluster.nodes
        for node in self.cluster.nodes:
            node.write(self.service.config, f"{SETTINGS}server_id={next(SERVER_IDS)}\n")
            node.run("install -d -o mysql -g adm /var/log/mysql /run/mysqld")
        first.run("mariadb-install-db --user=mysql --skip-test-db --skip-log-bin")
        ready = "timeout 60 sh -c 'until mariadb -e \"DO 1\"; do sleep 1; done'"
        first.run(f"mariadbd --user=mysql & {ready}; {self.build_query(SCHEMA)}; wait")
        first.run(f"cp -a {DATA} {BACKUP}; cp -a {DATA} /mnt/san/{second.name}")
        return (
            f"primitive {self.service.resource} ocf:heartbeat:mariadb params binary=/usr/sbin/mariadbd"
            f' client_binary=mariadb datadir={DATA} log={LOG} node_list="{first.name} {second.name}"'
            f" replication_user=replicator replication_passwd={REPLICATION_PASSWORD}"
            f" test_user=monitor test_passwd={MONITOR_PASSWORD}"
        )

    def list_rebuild_commands(self, _primary: Node) -> list[str]:
        new_id = f"sed -i s/^server_id=.*/server_id={next(SERVER_IDS)}/ {self.service.config}"
        return [f"rm -rf {DATA}", f"cp -a {BACKUP} {DATA}", new_id]

    def build_query(self, request: str) -> str:
        return f"timeout 20 mariadb -e {shlex.quote(request)}"

    def build_load(self) -> str:
        rows = "INSERT INTO batch SELECT repeat('y', 999) FROM seq_1_to_3000"
        return self.build_query(f"USE {USER}; SET binlog_format = ROW; TRUNCATE batch; {rows}")

    def build_promotion(self) -> str:
        return self.build_query("STOP SLAVE; SET GLOBAL read_only = OFF")

    def build_address_setting(self, address: str) -> str:
        return f"bind-address={address}"

    def expire_replication_password(self) -> Change:
        alter = "SET sql_log_bin = 0; ALTER USER replicator@'%'"
        expire = self.build_query(f"{alter} PASSWORD EXPIRE; KILL USER replicator@'%'")
        undo = self.build_query(f"{alter} IDENTIFIED BY '{REPLICATION_PASSWORD}'")
        return Change(expire, undo, ("SET PASSWORD", "password.*expired", "expired password"))

    def slow_down_stop(self) -> Change:
        """The server is frozen when it begins to stop, as by a disk that stalls."""
        freeze = f"tail -n 0 -s 0.05 -F {LOG} | (grep -qm 1 'Normal shutdown'; pkill -STOP -x mariadbd)"
        command = f"setsid -f sh -c {shlex.quote(freeze)} >/dev/null 2>&1"
        return Change(command, "", ("failed to stop after",))
