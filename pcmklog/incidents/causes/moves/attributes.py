"""Why does a node lack the attribute that a rule tests?  A restart wiped it, it is misspelt, or only peers have it."""

from collections.abc import Sequence
from difflib import get_close_matches
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import COMMAND_EFFECT_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.questions import Link
from pcmklog.incidents.claims.base import Basis, Role, cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.claims.observed import Observed, observe
from pcmklog.model import Line
from pcmklog.state.attributes.history import find_last_change, get_time
from pcmklog.state.attributes.setters import is_maintained
from pcmklog.state.attributes.witnesses import Assignment
from pcmklog.state.config.changes import WORD
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.blocked import Blockage
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Reason

MIN_LIKENESS = 0.75  # of a misspelt name


def cite_assignment(change: Assignment, role: Role, basis: Basis = "inferred") -> Observed:
    """Return the claim that an attribute got a new value."""
    support = cite(basis, change.proof, change.ts)
    old, new = change.old or "(unset)", change.value or "(unset)"
    return observe("AttributeChanged", support, role, name=change.name, owner=change.node, old=old, new=new)


def list_lacking(cib: Cib, reason: Reason) -> list[str]:
    """Return the attributes that a rule tests, that its node lacks, and that no agent sets."""
    node = cib.nodes.get(reason.node or "")
    names = [name for name in reason.attributes if node and name not in node.attributes and name[:1] != "#"]
    return [name for name in names if not is_maintained(cib, name)]


def find_wiped_value(store: Store, cib: Cib, reason: Reason, at: float | None) -> tuple[Assignment, float] | None:
    """Return the line that gave a node the transient attribute that it now lacks, and the later start of Pacemaker."""
    names, node = list_lacking(cib, reason), reason.node or ""
    run = find_last_run(store, node, MCP, at) if names and at is not None else None
    if run is None or run.began is None or at is None:
        return None
    last = find_last_change(store, names[0], node, at)
    return (last, run.began) if last and get_time(last) < run.began and last.value else None


def map_later_losses(store: Store, blockage: Blockage, reasons: Sequence[Reason]) -> dict[Reason, str]:
    """Return the later bans by the rules of these reasons, each with the value that a restart of its node wiped."""
    alike = [later for later in blockage.later if later.attributes and any(later.ids == own.ids for own in reasons)]
    newest = find_input(store) if alike else None
    if newest is None or (cib := load_cib(store, newest.source)) is None:
        return {}
    return {later: wiped[0].value for later in alike if (wiped := find_wiped_value(store, cib, later, inf))}


def trace_lacking_attribute(store: Store, cib: Cib, blockage: Blockage, reasons: Sequence[Reason]) -> Link:
    """Return why the first node that is barred for the lack of an attribute does not have it."""
    for reason in (one for one in reasons if list_lacking(cib, one)):
        name, node = list_lacking(cib, reason)[0], cib.nodes[reason.node or ""]
        if wiped := find_wiped_value(store, cib, reason, blockage.at):
            row, restarted = wiped
            support = cite("inferred", row.proof, restarted, node.name)
            claim = conclude("AttributeLacking", support, "cause", name=name, how="wiped", value=row.value)
            if peers := listing(later.node or "" for later in map_later_losses(store, blockage, [reason])):
                claim = conclude(
                    "AttributeLostInTurn", support, "cause", name=name, how="wiped", value=row.value, peers=peers
                )
            typed = read_typed_commands(store, get_time(row) - COMMAND_EFFECT_S, get_time(row) + ROUNDING_S, None)
            words = ((one, {*WORD.findall(one.subject)}) for one in typed)
            own = [one for one, said in words if name in said and node.name in (said & {*cib.nodes} or {one.node})]
            commands = (cite_activity(one, "cause", "inferred") for one in own[:1])
            return Link((claim, *commands), remedies=(make_remedy("keep-attributes", name),))
        holders = [one for one in cib.nodes.values() if name in one.attributes]
        known = {other for one in holders for other in one.attributes}
        others = {other.lower(): other for other in node.attributes if other not in known and other[:1] != "#"}
        if alike := get_close_matches(name.lower(), others, 1, MIN_LIKENESS):
            found, other = node.attributes[others[alike[0]]], others[alike[0]]
        elif holders:
            found, other = holders[0].attributes[name], holders[0].name
        else:
            continue
        claim = conclude(
            "AttributeLacking",
            cite("inferred", Line(blockage.input.source, found.line or 1), node=node.name),
            "cause",
            name=name,
            how="misspelt" if alike else "transient on peer" if found.owner == "status" else "on peer",
            value=found.value,
            other=other,
        )
        return Link((claim,), remedies=(make_remedy("keep-attributes", name),))
    return Link()
