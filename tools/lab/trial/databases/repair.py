"""What the administrator of a database does until there is one primary, and a secondary in sync."""

from tools.lab.node import Node, wait_until
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder


def restore_copies(play: Play, recorder: Recorder) -> None:
    """Keep the primary that serves, or else bring back the last one; then make the other node its copy."""
    copies = recorder.copies
    assert copies
    client = play.cluster.clients[play.service.resource]
    if not wait_until(lambda: client.is_up, 15):
        force_primary(play, recorder, copies.last_primary)
        if not wait_until(lambda: client.is_up, 45):
            return
    wait_until(lambda: recorder.get_role(copies.last_primary) == "primary", 5)
    primary = copies.last_primary
    while play.repairs_on_primary:
        play.repairs_on_primary.pop()(primary)
    secondary = find_other(play, primary)
    if not wait_until(lambda: recorder.get_role(secondary) == "in sync", 5):
        rebuild_secondary(play, recorder, primary, secondary)


def find_other(play: Play, node: Node) -> Node:
    """Return the second node of the pair."""
    return next(one for one in play.cluster.nodes if one is not node)


def take_out(play: Play, recorder: Recorder, node: Node) -> None:
    """Have the cluster stop the server of a node, and keep it stopped."""
    play.configure_when_possible(f"crm_resource --ban -r {play.engine.clone} -N {node.name}")
    wait_until(lambda: not recorder.get_role(node), 60)
    play.cluster.wait_until_at_rest(30)


def force_primary(play: Play, recorder: Recorder, node: Node) -> None:
    """Have the cluster start and promote the server of a node, whatever it thinks of its data."""
    take_out(play, recorder, find_other(play, node))
    for command in play.engine.list_unlock_commands(node):
        play.run("heal", [node], command)
    play.run("heal", [node], f"crm_resource --clear -r {play.engine.clone} -N {node.name}")
    play.run("heal", [node], f"timeout 40 crm_resource --cleanup -N {node.name}")
    wait_until(lambda: recorder.get_role(node), 30)
    if not wait_until(lambda: recorder.get_role(node) == "primary", 15):
        play.run("heal", [node], f"crm_attribute -N {node.name} -l reboot -n master-{play.service.promotable} -v 1000")


def rebuild_secondary(play: Play, recorder: Recorder, primary: Node, secondary: Node) -> None:
    """Replace the data of a node by those of the primary, and let the cluster start it."""
    take_out(play, recorder, secondary)
    for command in play.engine.list_rebuild_commands(primary):
        play.run("heal", [secondary], command)
    play.run("heal", [primary], f"timeout 40 crm_resource --cleanup -N {secondary.name}")
    play.run("heal", [primary], f"crm_resource --clear -r {play.engine.clone}")
    wait_until(lambda: recorder.get_role(secondary) == "in sync", 45)
