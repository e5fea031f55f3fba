"""Changes to the fence device and its agent that show when a node is lost."""

import time

from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.play import Play

AGENT = "/usr/sbin/fence_pdu"


def lose_active_node(play: Play) -> None:
    """After a while, cut the power of the node that runs the service."""
    time.sleep(play.pick(range(8, 20)))
    play.active.cut_power()


@fault("power", 40, decoy="cp /usr/bin/zgrep /usr/local/sbin/search-logs{number}")
def install_agent_with_crlf(play: Play) -> None:
    new, old = "/var/tmp/vendor-update", "/var/backups/pdu-agent"
    play.name(
        new,
        "CRLF|carriage return|line ends|line endings|bad interpreter",
        "fence_pdu.*(replaced|overwritten|(cannot|could not) be (run|executed))",
        on=play.active,
    )
    for node in play.others:
        node.run(rf"cp -p {AGENT} {old}; sed 's/$/\r/' {AGENT} > {new}")
    task = {"copy": {"src": new, "dest": AGENT, "remote_src": True, "mode": "0755"}}
    play.inject(play.others, f"cp {new} {AGENT}", f"cp {old} {AGENT}", f"cmp {new} {AGENT}", task)
    lose_active_node(play)


@fault("power", 40, decoy="crm_resource -r fence-pdu -p pcmk_status_timeout -v 1{number}")
def qualify_fence_hosts(play: Play) -> None:
    domain, names = play.pick(["corp.example", "dc1.example"]), play.plan.nodes
    play.name("pcmk_host_list", "host list", on=play.active, traces=[domain])
    update = "crm_resource -r fence-pdu -p pcmk_host_list -v"
    play.repairs.append(lambda: play.configure_when_possible(f"{update} '{' '.join(names)}'"))
    hosts = " ".join(f"{name}.{domain}" for name in names)
    check = f"crm_resource -r fence-pdu -g pcmk_host_list | grep {domain}"
    play.inject([play.spare], f"{update} '{hosts}'", check=check)
    lose_active_node(play)
