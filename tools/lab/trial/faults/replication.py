"""Replication that breaks or lags, alone or before the primary ends. No command is logged."""

import time

from tools.lab.trial.faults.copies import crash_server, end_machine
from tools.lab.trial.faults.kinds import fault, is_server
from tools.lab.trial.play import Play

BROKEN_LINK = (
    "replication timeout",
    "walreceiver.*timeout",
    "Disconnecting timedout replica",
    "MASTER timeout",
    "Timeout waiting for reply of binlog",
    "PingAck did not arrive",
)
OUT_OF_SYNC = (r"replicat.*(broke|lost|interrupt|disconnect|time[d ]*out|\blag)", "(out of|not in) sync", "DISCONNECT")


def drop_replication(play: Play, *, but_per_s: int = 0) -> None:
    """Have the network lose what the primary sends to the secondary's server, or all but some packets."""
    play.name(*BROKEN_LINK, *OUT_OF_SYNC, on=play.spare)
    play.entry["unlinked"] = time.time()
    if play.plan.kind == "guest":
        play.repairs.append(lambda: play.spare.plug(1))
        play.spare.unplug(1)
        return
    rule = f"iptables -A INPUT -p tcp --sport {play.service.port}"
    some = f"{rule} -m length --length :3000 -m limit --limit {but_per_s}/s -j ACCEPT && " * bool(but_per_s)
    play.inject_unseen([play.spare], f"{some}{rule} -j DROP", "iptables -F INPUT")


def end_primary_later(play: Play, *, by_power: bool) -> None:
    """End the primary before or after the cluster has learnt of the secondary's state."""
    time.sleep(play.pick([6, 24]))
    (end_machine if by_power else crash_server)(play, play.active)
    play.entry["traces"] = list(BROKEN_LINK)


@fault("network", 30, on="database")
def break_replication(play: Play) -> None:
    drop_replication(play)
    play.entry["traces"] = list(BROKEN_LINK)


@fault("service", 22, on="database", fits=is_server)
def kill_primary_out_of_sync(play: Play) -> None:
    drop_replication(play)
    end_primary_later(play, by_power=False)


@fault("power", 45, on="database")
def cut_power_out_of_sync(play: Play) -> None:
    drop_replication(play)
    end_primary_later(play, by_power=True)


@fault("power", 45, on="database", fits=is_server)
def cut_power_during_lag(play: Play) -> None:
    drop_replication(play, but_per_s=20)
    play.active.try_run(f"({play.server.build_load()}) >/dev/null 2>&1 &")
    end_primary_later(play, by_power=True)


@fault("service", 22, on="database", fits=is_server)
def expire_replication_password(play: Play) -> None:
    change = play.server.expire_replication_password()
    play.name(*change.names, on=play.spare)
    play.entry["unlinked"] = time.time()
    play.inject_unseen([play.active], change.command, change.undo)
