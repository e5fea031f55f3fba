"""Settings of the cluster that do harm later."""

import time

from tools.lab.trial.faults.kinds import fault, is_unit
from tools.lab.trial.play import Play

OTHER_PROPERTY = "crm_attribute -n cluster-recheck-interval -v {number}min"


def change_cib(play: Play, command: str, undo: str, xpath: str) -> None:
    """Change the configuration; the change is in force while the XPath matches."""
    play.repairs.append(lambda: play.configure_when_possible(undo))
    play.inject([play.spare], command, check=f'cibadmin --query --xpath "{xpath}"')


def take_active_node_out(play: Play) -> None:
    """After a while, stop the only node that may run the service."""
    time.sleep(play.pick(range(10, 20)))
    play.shut_down(play.active, play.pick(["systemctl poweroff", "systemctl stop pacemaker"]))


@fault("settings", 15, fits=is_unit, decoy="crm_resource -r {service.resource} --meta -p priority -v {number}")
def shorten_stop_timeout(play: Play) -> None:
    seconds, update = play.pick([2, 3, 4]), f"pcs resource update {play.service.resource} op stop timeout="
    play.name(rf"timeout\b.{{0,60}}\b{seconds} ?s", rf"\b{seconds} s\b.{{0,30}}timeout")
    change_cib(play, f"{update}{seconds}s", f"{update}100s", f"//op[@timeout='{seconds}s']")
    play.move_service()


@fault("settings", 25, decoy=OTHER_PROPERTY)
def forget_ban(play: Play) -> None:
    play.name("cli-ban", r"\bban(s|ned)?\b")
    for node in play.others:
        ban, clear = (f"pcs resource {action} {play.service.group} {node.name}" for action in ("ban", "clear"))
        change_cib(play, ban, clear, f"//rsc_location[@node='{node.name}'][@score='-INFINITY']")
    take_active_node_out(play)


@fault("settings", 25, decoy=OTHER_PROPERTY)
def forget_standby(play: Play) -> None:
    play.name("standby")
    for node in play.others:
        xpath = f"//node[@uname='{node.name}']//nvpair[@name='standby'][@value='on']"
        change_cib(play, f"crm node standby {node.name}", f"crm node online {node.name}", xpath)
    take_active_node_out(play)


@fault("settings", 18, decoy=OTHER_PROPERTY)
def forget_maintenance(play: Play) -> None:
    play.name("maintenance")
    command = play.pick(["crm -F configure property maintenance-mode=", "pcs property set maintenance-mode="])
    change_cib(play, f"{command}true", f"{command}false", "//nvpair[@name='maintenance-mode'][@value='true']")
    time.sleep(play.pick(range(10, 20)))
    play.run("trigger", [play.active], play.service.stop)
