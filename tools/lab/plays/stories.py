"""What happens to a pair that is in sync, up to the moment at which a customer would ask."""

from tools.lab import network
from tools.lab.plays.pair import Pair, wait_for


def cut_off_primary(pair: Pair) -> None:
    """A firewall rule cuts the primary off, which takes writes until it loses quorum; the other is promoted."""
    pair.first.run("crm_attribute -n stonith-enabled -v false")  # a reboot would remove the rule
    pair.first.run(f"iptables -A INPUT -s {network.get_address(network.CLIENT_NUMBER)} -j ACCEPT")
    pair.cluster.wait_until_idle()
    pair.first.sudo(f"iptables -A INPUT -s {network.get_address(0)}/24 -j DROP")
    wait_for("the stop of the former primary", lambda: not pair.is_running(pair.first))
    pair.wait_for_records(pair.second)


def take_over_by_hand(pair: Pair) -> None:
    """Replication breaks and the primary crashes; in maintenance mode, the operator promotes the secondary."""
    if pair.is_redis:  # the cluster would promote any replica, so the operator must be faster than the fencing
        pair.second.run("crm_resource -r fence-pdu -p pcmk_delay_base -v 15s")
    pair.break_replication()
    pair.crash_first(comes_back=True)
    pair.wait_for_line(pair.second, "Requesting fencing" if pair.is_redis else "was terminated")
    pair.second.sudo("crm_attribute -n maintenance-mode -v true")
    pair.second.sudo(pair.server.build_promotion().removeprefix("timeout 20 "))
    pair.second.sudo(f"ip address add {pair.address}/24 dev eth0")
    pair.wait_for_records(pair.second)
    pair.wait_for_fencing()


def fail_back(pair: Pair) -> None:
    """The primary crashes and is repaired as a secondary; when the other node is stopped, it is promoted again."""
    pair.crash_first(comes_back=True)
    pair.wait_for_fencing()
    pair.wait_for_records(pair.second)
    if not pair.is_redis:  # Redis replaces its data by itself
        pair.wait_for_line(pair.first, "My data may be inconsistent")
        for command in pair.server.list_rebuild_commands(pair.second):
            pair.first.sudo(command)
        pair.first.sudo(f"crm_resource --cleanup -r {pair.server.service.resource} -N {pair.first.name}")
    pair.wait_for_sync(pair.first)
    pair.second.sudo("systemctl stop pacemaker")
    pair.wait_for_records(pair.first)


def crash_with_old_snapshot(pair: Pair) -> None:
    """The replica loses its link, so the operator bans its promotion; the primary crashes with an older snapshot."""
    pair.first.run(pair.server.build_query("SAVE"))
    pair.wait_for_records(pair.second)
    pair.second.run(pair.server.build_query("CONFIG SET repl-timeout 10"))
    pair.break_replication()
    link = pair.server.build_query("INFO replication")
    wait_for("the loss of the link", lambda: "master_link_status:down" in pair.second.try_run(link).stdout)
    # The agent does not lower the score of such a replica, so the cluster would promote it.
    pair.second.sudo(f"crm_resource --ban --promoted -r {pair.server.clone} -N {pair.second.name}")
    pair.cluster.wait_until_idle()
    pair.crash_first(comes_back=False)
    pair.wait_for_fencing()


def crash_and_force_promotion(pair: Pair) -> None:
    """The secondary is disconnected and the primary crashes; the operator declares the outdated copy the latest."""
    pair.break_replication()
    pair.crash_first(comes_back=False)
    pair.wait_for_fencing()
    pair.wait_for_line(pair.second, "My data is out-of-date")
    pair.second.sudo(pair.server.list_unlock_commands(pair.second)[-1])
    pair.wait_for_records(pair.second)
