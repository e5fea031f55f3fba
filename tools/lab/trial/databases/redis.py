"""Redis with a replica, under ocf:heartbeat:redis."""

from tools.lab.node import Node
from tools.lab.trial.databases.engine import MONITOR_PASSWORD, REPLICATION_PASSWORD, VOLUME, Change, Server
from tools.lab.trial.databases.sessions import PASSWORD, USER, RedisSession

DATA = f"{VOLUME}/redis"
APPLICATION = f"user {USER} on >{PASSWORD} ~* +@all\n"
SETTINGS = f"""\
{APPLICATION}user replicator on >{REPLICATION_PASSWORD} +psync +replconf +ping
requirepass {MONITOR_PASSWORD}
masteruser replicator
masterauth {REPLICATION_PASSWORD}
repl-timeout 10
repl-ping-replica-period 2
repl-diskless-sync-delay 0
save 30 1
"""
EDITS = f"s/^bind .*/bind 0.0.0.0/; s,^dir .*,dir {DATA},"


class Redis(Server):
    """The mode is `snapshots`, or `append-only` with a journal of each write."""

    session = RedisSession
    client_parameter, client = "client_bin", "/usr/bin/redis-cli"

    def install(self) -> str:
        config, journal = self.service.config, "appendonly yes\n" * (self.database.mode == "append-only")
        for node in self.cluster.nodes:
            node.run(f"sed -i '{EDITS}' {config}; install -d -o redis -g redis {DATA}")
            node.write(config, SETTINGS + journal, append=True)
        return f"primitive {self.service.resource} ocf:heartbeat:redis params config={config}"

    def list_rebuild_commands(self, _primary: Node) -> list[str]:
        return [f"find {DATA} -mindepth 1 -delete"]

    def build_query(self, request: str) -> str:
        return f"timeout 20 redis-cli -e --no-auth-warning -a {MONITOR_PASSWORD} {request}"

    def build_load(self) -> str:
        write = self.build_query("-x SET batch")
        return f"head -c 3M /dev/urandom | {write}; {self.build_query('BGSAVE')}; {self.build_query('DEL batch')}"

    def build_promotion(self) -> str:
        return self.build_query("REPLICAOF NO ONE")

    def build_address_setting(self, address: str) -> str:
        return f"bind {address}"

    def expire_replication_password(self) -> Change:
        expire, reconnect = map(self.build_query, ("ACL SETUSER replicator resetpass", "CLIENT KILL TYPE replica"))
        undo = self.build_query(f"ACL SETUSER replicator '>{REPLICATION_PASSWORD}'")
        return Change(f"{expire} && {reconnect}", undo, ("WRONGPASS", "Unable to AUTH", "password"))

    def slow_down_stop(self) -> Change:
        delay = self.build_query("CONFIG SET rdb-key-save-delay")  # in microseconds
        return Change(f"{delay} 200000000", "", ("final RDB snapshot", r"sav(e|ing).*(slow|long)"))
