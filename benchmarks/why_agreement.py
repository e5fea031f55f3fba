"""python -m benchmarks.why_agreement FOLDER [COMMAND ...]: how often the real crm_simulate agrees with the reasons.

FOLDER has CIBs (*.xml), such as those of Pacemaker's scheduler tests; COMMAND starts crm_simulate.  Two seeded trials:

- One resource that is called blocked and has not failed is chosen in each of 100 CIBs.  crm_simulate has to leave it
  stopped, and running once its root reasons are removed from the XML.  Reasons that are named then are removed too.
- One node that runs resources is marked as lost in each of 50 CIBs.  Of the primitives that run without that loss,
  crm_simulate has to leave stopped exactly those that pcmklog calls blocked without the node.
"""

import random
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree as ET

from pcmklog.parsers.cib.document import OLD_PROPERTY_NAMES, parse_cib
from pcmklog.state.placement.explain import Placement, Reason, explain

SEED, REMOVALS, LOSSES, ROUNDS = 1, 100, 50, 4
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
LOST = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "member"}


def load(file: Path) -> ET.Element:
    """Return a CIB with a fixed time, and with the property names that every release knows."""
    root = ET.parse(file).getroot()  # noqa: S314 - files that the developer chose
    root.attrib.setdefault("execution-date", str(int(time.time())))
    for pair in root.iterfind("configuration/crm_config//nvpair[@name]"):
        pair.set("name", OLD_PROPERTY_NAMES.get(pair.attrib["name"], pair.attrib["name"]))
    return root


def place(root: ET.Element) -> Placement:
    return explain(parse_cib(ET.tostring(root)))


def simulate(command: list[str], root: ET.Element) -> set[str] | None:
    """Return the resources that are active and not failed after the transition; None if crm_simulate refuses."""
    arguments = [*command, "--simulate", "--xml-pipe", "--output-as=xml"]
    done = subprocess.run(arguments, input=ET.tostring(root), capture_output=True, check=False)
    result = ET.fromstring(done.stdout if done.returncode == 0 else "<refused/>")  # noqa: S314 - from crm_simulate
    status = result.find("revised_cluster_status")
    if status is None:
        return None
    active = (each for each in status.iter("resource") if (each.get("active"), each.get("failed")) == ("true", "false"))
    return {each.attrib["id"].partition(":")[0] for each in active}


def find_or_add(parent: ET.Element, tag: str, name: str) -> ET.Element:
    found = parent.find(tag)
    return ET.SubElement(parent, tag, id=name) if found is None else found


def get_node_state(root: ET.Element, placement: Placement, name: str) -> ET.Element:
    node, status = placement.cib.nodes[name], root.findall("status")[0]
    found = next((each for each in status if each.get("id") == node.id), None)
    return ET.SubElement(status, "node_state", id=node.id, uname=name) if found is None else found


def remove_reason(root: ET.Element, placement: Placement, reason: Reason) -> None:
    """Edit the XML so that a reason no longer holds."""
    doomed = set(reason.ids[:1] if reason.kind in ("rule", "utilization") else reason.ids)
    if reason.kind == "quorum":
        root.set("have-quorum", "1")
        return
    if reason.kind == "fencing":
        section = root.findall("configuration/resources")[0]
        ET.SubElement(section, "primitive", {"id": f"fence-{len(section)}", "class": "stonith", "type": "fence_xvm"})
        return
    if (
        reason.node
        and reason.kind in ("offline", "unclean", "pending")
        and placement.nodes[reason.node].kind == "cluster"
    ):
        get_node_state(root, placement, reason.node).attrib.update(ONLINE)
    if reason.node and reason.kind in ("no-promotion-score", "not-running"):
        name = f"{reason.resource}-{reason.node}"
        attributes = find_or_add(get_node_state(root, placement, reason.node), "transient_attributes", name)
        block = find_or_add(attributes, "instance_attributes", f"{name}-set")
        ET.SubElement(block, "nvpair", id=f"{name}-score", name=f"master-{reason.resource}", value="100")
    for parent in [*root.iter()]:
        for child in [*parent]:
            is_history = child.tag == "lrm_resource" and any(entry.get("id") in doomed for entry in child)
            if is_history or (child.get("id") in doomed and child.tag.startswith(("nvpair", "rsc_"))):
                parent.remove(child)


def try_removal(command: list[str], root: ET.Element, chooser: random.Random) -> tuple[str, str] | None:
    """Return the outcome and the resource; None if nothing is blocked."""
    placement = place(root)
    sound = [name for name, state in placement.resources.items() if not state.failed]
    blocked = [name for name in sound if placement.is_blocked(name) and placement.cib.resources[name].kind != "bundle"]
    if not blocked:
        return None
    name, before = chooser.choice(blocked), simulate(command, root)
    if before is None or name in before:
        return "crm_simulate refuses the input" if before is None else "runs although nothing was removed", name
    rounds = 0
    while placement.is_blocked(name) and rounds < ROUNDS:
        for reason in placement.chain(name):
            if not reason.after:
                remove_reason(root, placement, reason)
        placement, rounds = place(root), rounds + 1
    after = simulate(command, root)
    if after is None:
        return "crm_simulate refuses the edited input", name
    if name in after:
        return "runs" if rounds == 1 else "runs after further reasons were named and removed", name
    return "the reasons could not be removed" if placement.is_blocked(name) else "stays stopped", name


def try_loss(command: list[str], root: ET.Element, chooser: random.Random) -> list[tuple[str, str]]:
    """Return the outcome for each primitive; nothing if the CIB has no two online nodes with something running."""
    placement = place(root)
    online = [name for name, node in placement.nodes.items() if (node.kind, node.state) == ("cluster", "online")]
    busy = [name for name in online if any(name in state.running_on for state in placement.resources.values())]
    if len(online) < 2 or not busy:
        return []
    node = chooser.choice(busy)
    before = simulate(command, root)
    get_node_state(root, placement, node).attrib.update(LOST)
    after = simulate(command, root)
    if before is None or after is None:
        return []
    without = placement.without([node])
    return [
        (f"{'blocked' if without.is_blocked(name) else 'not blocked'}, {'runs' if name in after else 'stopped'}", name)
        for name in placement.resources
        if name in before
    ]


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    files, command = sorted(Path(sys.argv[1]).glob("*.xml")), sys.argv[2:] or ["crm_simulate"]
    chooser = random.Random(SEED)
    chooser.shuffle(files)
    removals: Counter[str] = Counter()
    for file in files:
        if removals.total() < REMOVALS and (result := try_removal(command, load(file), chooser)):
            removals[result[0]] += 1
            if result[0] != "runs":
                print(f"{file.stem}: {result[1]}: {result[0]}")
    losses: Counter[str] = Counter()
    inputs: Counter[bool] = Counter()
    for file in files:
        if inputs.total() < LOSSES and (results := try_loss(command, load(file), chooser)):
            wrong = [each for each in results if each[0] in ("blocked, runs", "not blocked, stopped")]
            losses.update(outcome for outcome, _ in results)
            inputs[not wrong] += 1
            if wrong:
                print(f"{file.stem}: {wrong[0][1]} and {len(wrong) - 1} more: {wrong[0][0]}")
    print(f"reasons removed in {removals.total()} inputs: {dict(removals.most_common())}")
    print(f"a node lost in {inputs.total()} inputs, {inputs[True]} without a difference: {dict(losses.most_common())}")


if __name__ == "__main__":
    main()
