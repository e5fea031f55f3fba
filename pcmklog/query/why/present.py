"""Explain the state in one CIB: of a resource, of a node, or of all that is not as it should be."""

from collections.abc import Collection, Iterable, Sequence
from difflib import get_close_matches

from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.why.chains import Chains, Json, list_failures
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.reasons import Reason, drop_made_up
from pcmklog.state.placement.roots import list_node_reasons
from pcmklog.words import listing

MAX_EXPLAINED = 50  # resources in an overview
NO_STATUS = (
    "This CIB has no status section, as is usual for the file on disk and for a listing of crmsh or pcs: it does not "
    "show where resources run, failures, tickets or the state of the nodes, and only the configuration is explained. "
    "`cibadmin --query` prints a live CIB."
)
BEFORE_TRANSITION = "This is the state before a transition, which may {verb} it."
CANNOT_TELL = (
    "The CIB does not show why: scores, priorities or a pending operation may decide, and pcmklog computes no scores. "
    "`crm_simulate --show-scores --xml-file FILE` does."
)
NODE_STATES = {"standby": "in standby", "maintenance": "in maintenance", "pending": "still joining the cluster"}


def make_answer(subject: str | None, zone: str) -> Json:
    """Return an answer that says nothing yet."""
    lists = (
        "explanations", "events", "timeline", "short_paths", "findings", "notes", "nodes", "resources", "precautions",
        "closing_steps",
    )  # fmt: skip
    empty: Json = {"subject": subject, "input": None, "incident": None, "zone": zone, "unread": ""}
    return empty | {name: [] for name in lists}


def resolve_name(name: str, known: Collection[str]) -> str | None:
    """Return the known name that is meant: in any case, without an instance number, or without a needless domain."""
    if name in known:
        return name
    wanted = strip_instance(name.lower())
    equal = (each for each in known if each.lower() == wanted)
    longer = {each for each in known if each.lower().startswith(f"{wanted}.")}
    return next(equal, longer.pop() if len(longer) == 1 else None)


def refuse_name(name: str, known: Collection[str]) -> PcmklogError:
    """Return the error for an unknown name, with the nearest ones."""
    near = get_close_matches(name, known, 3, 0.5) or [each for each in known if name.lower() in each.lower()][:3]
    hint = f"; nearest: {', '.join(near)}" if near else f"; there are {listing(sorted(known))}" if known else ""
    return PcmklogError(f"No resource or node is called {name}{hint}.")


def list_names(placement: Placement) -> list[str]:
    """Return what can be asked about."""
    return [*placement.cib.resources, *placement.nodes]


def explain_present(answer: Json, chains: Chains) -> None:
    """Add the state of the CIB to an answer, and the explanations that its subject asks for."""
    placement, subject = chains.placement, answer["subject"]
    cib = placement.cib
    units = cib.units(subject) if subject in cib.resources else () if subject else tuple(placement.resources)
    answer["nodes"] = [_describe_node(placement, name) for name in placement.nodes]
    answer["resources"] = [_describe_resource(placement, unit) for unit in units]
    if subject in placement.nodes:
        answer["explanations"].append(_explain_node(chains, subject))
    if subject in cib.resources:
        answer["explanations"].append(_explain_resource(chains, subject))
    if subject is None:
        _explain_all(answer, chains)
    if not cib.has_status:
        answer["notes"].append(NO_STATUS)
    if cib.undecided:
        answer["notes"].append(
            f"These rules could not be evaluated and are taken to forbid nothing: {listing(sorted(cib.undecided))}."
        )


def _describe_node(placement: Placement, name: str) -> Json:
    node = placement.nodes[name]
    return {"name": name, "kind": node.kind, "state": node.state if placement.cib.has_status else "unknown"}


def _describe_resource(placement: Placement, unit: str) -> Json:
    state = placement.resources[unit]
    return {
        "id": unit,
        "running_on": list(state.running_on),
        "promoted_on": list(state.promoted_on),
        "promotable": state.is_promotable,
        "failed": state.failed,
        "managed": state.is_managed,
        "blocked": placement.is_blocked(unit),
        "reasons": [
            {"kind": each.kind, "node": each.node, "ids": drop_made_up(each.ids), "text": each.text, "role": each.role}
            for each in placement.reasons(unit)
        ],
    }


def _explain_all(answer: Json, chains: Chains) -> None:
    placement, cib = chains.placement, chains.placement.cib
    nodes = [name for name, node in placement.nodes.items() if node.state != "online"]
    tops = [name for name, each in cib.resources.items() if not each.parent]
    troubled = [name for name in tops if any(_is_in_trouble(placement, unit) for unit in cib.units(name))]
    answer["explanations"] += [_explain_node(chains, name) for name in nodes]
    answer["explanations"] += [_explain_resource(chains, name) for name in troubled[:MAX_EXPLAINED]]
    if len(troubled) > MAX_EXPLAINED:
        rest = troubled[MAX_EXPLAINED:]
        answer["notes"].append(f"{len(rest)} more are not as they should be, such as {rest[0]}; ask for one by name.")


def _is_in_trouble(placement: Placement, unit: str) -> bool:
    state = placement.resources[unit]
    if placement.is_blocked(unit) or (state.is_promotable and placement.is_blocked(unit, PROMOTED)):
        return True
    is_fine = state.running_on and state.is_managed and (state.promoted_on or not state.is_promotable)
    return placement.cib.has_status and (state.failed or not is_fine)


def _explain_node(chains: Chains, name: str) -> Json:
    placement, node = chains.placement, chains.placement.nodes[name]
    reasons = list_node_reasons(placement.cib, placement.status, name)
    if node.kind != "cluster" and not node.is_online:
        reasons += placement.chain(name)
    active = [unit for unit, state in placement.resources.items() if name in state.running_on]
    sentences = [f"{name} is {NODE_STATES.get(node.state, node.state)}."]
    if not placement.cib.has_status:
        sentences = [f"The state of {name} is not known."]
    elif active:
        verb = "Thought to be active there" if node.unclean_because else "Active there"
        sentences.append(f"{verb}: {listing(sorted(active))}.")
    if not reasons:  # the node takes resources: tell which it does not take
        barred = [unit for unit in placement.resources if any(each.node == name for each in placement.reasons(unit))]
        reasons = [reason for unit in barred[:MAX_EXPLAINED] for reason in placement.chain(unit, STARTED, name)]
        sentences += ["These keep resources away from it:"] if reasons else []
    state = _describe_node(placement, name)["state"]
    return {"name": name, "state": state, "summary": " ".join(sentences), "chain": chains.build(reasons)}


def _explain_resource(chains: Chains, name: str) -> Json:
    placement = chains.placement
    units = placement.cib.units(name)
    state, sentences, reasons = _judge(placement, name, units) if units else ("empty", [f"{name} has no members."], [])
    return {"name": name, "state": state, "summary": " ".join(sentences), "chain": chains.build(reasons)}


def _judge(placement: Placement, name: str, units: Sequence[str]) -> tuple[str, list[str], list[Reason]]:
    """Return the state of a resource in a word and in sentences, and the reasons for it."""
    states = [placement.resources[unit] for unit in units]
    failures = [reason for unit in units for reason in list_failures(placement, unit)]
    failed = [f"{each.id} has FAILED on {listing(each.failed_on)}." for each in states if each.failed]
    if blocked := [unit for unit in units if placement.is_blocked(unit)]:
        who = name if len(blocked) == len(units) else f"In {name}, {listing(blocked)}"
        active = _list_nodes(placement.resources[unit].running_on for unit in blocked if not failed)
        sentences = [
            *failed,
            f"{who} cannot run on any node" + (f", and is still active on {active}." if active else "."),
        ]
        reasons = _join_chains(placement, blocked, STARTED)
        unnamed = [each for each in failures if all(each.failure != reason.failure for reason in reasons)]
        return "blocked", sentences, [*unnamed, *reasons]
    if failed:
        return "failed", [*failed, f"Nothing found forbids {_list_open_nodes(placement, units, STARTED)}."], failures
    if not placement.cib.has_status:
        return _judge_configured(placement, name, units)
    if stopped := [each.id for each in states if not each.running_on]:
        who = f"{name} is stopped" if len(stopped) == len(units) else f"{name} is stopped in part ({listing(stopped)})"
        sentence = f"{who}, and nothing found forbids {_list_open_nodes(placement, stopped, STARTED)}."
        return "stopped", [sentence, _explain_silence(placement, "start")], _list_reasons_elsewhere(placement, stopped)
    return _judge_running(placement, name, units)


def _judge_configured(placement: Placement, name: str, units: Sequence[str]) -> tuple[str, list[str], list[Reason]]:
    """Return what the configuration alone says of a resource that has a node."""
    sentences = [f"Nothing in the configuration keeps {name} from {_list_open_nodes(placement, units, STARTED)}."]
    reasons, last = _list_reasons_elsewhere(placement, units), units[-1]
    allowed = placement.open_nodes(last, PROMOTED)
    barred = [node for node in placement.open_nodes(last) if node not in allowed]
    if barred and placement.resources[last].is_promotable:
        sentences.append(f"It can be promoted only on {listing(allowed)}:" if allowed else "It cannot be promoted:")
        reasons += [reason for node in barred for reason in placement.chain(last, PROMOTED, node)]
        return "unknown" if allowed else "not promoted", sentences, reasons
    return "unknown", sentences, reasons


def _judge_running(placement: Placement, name: str, units: Sequence[str]) -> tuple[str, list[str], list[Reason]]:
    states = [placement.resources[unit] for unit in units]
    runs = f"{name} runs on {_list_nodes(each.running_on for each in states)}"
    promoted = _list_nodes(each.promoted_on for each in states)
    if barred := [each.id for each in states if each.is_promotable and placement.is_blocked(each.id, PROMOTED)]:
        sentence = f"{runs} but cannot be promoted on any node"
        sentence += f"; it is still promoted on {promoted}." if promoted else "."
        return "not promoted", [sentence], _join_chains(placement, barred, PROMOTED)
    reasons = _list_reasons_elsewhere(placement, units)
    if states[0].is_promotable and not promoted:
        sentence = f"{runs} unpromoted, and nothing found forbids {_list_open_nodes(placement, units, PROMOTED)}."
        return "not promoted", [sentence, _explain_silence(placement, "promote")], reasons
    sentences = [f"{runs}{f', promoted on {promoted}' if promoted else ''}."]
    if leaving := _list_nodes(set(each.running_on) - set(placement.open_nodes(each.id)) for each in states):
        sentences.append(f"It cannot stay on {leaving}:")
    elif not all(each.is_managed for each in states):
        sentences.append("It is unmanaged: the cluster would neither restart nor move it.")
    elif reasons:
        sentences.append("It is kept from other nodes by:")
    return "running", sentences, reasons


def _join_chains(placement: Placement, units: Sequence[str], role: str) -> list[Reason]:
    """Return the chains of the members of a group as one; that of a later member includes those it depends on."""
    chains: list[tuple[Reason, ...]] = []
    covered: set[str] = set()
    for unit in reversed(units):
        if unit not in covered:
            chains.append(placement.chain(unit, role))
            covered.update(name for reason in chains[-1] for name in reason.after)
    return [reason for chain in reversed(chains) for reason in chain]


def _list_reasons_elsewhere(placement: Placement, units: Sequence[str]) -> list[Reason]:
    """Return why the last member, and so the whole, cannot be on the nodes that are struck out for it."""
    open_nodes = placement.open_nodes(units[-1])
    struck = (node for node in placement.nodes if node not in open_nodes)
    return [reason for node in struck for reason in placement.chain(units[-1], STARTED, node)]


def _explain_silence(placement: Placement, verb: str) -> str:
    return BEFORE_TRANSITION.format(verb=verb) if placement.cib.executed else CANNOT_TELL


def _list_nodes(groups: Iterable[Iterable[str]]) -> str:
    return listing(sorted({node for nodes in groups for node in nodes}))


def _list_open_nodes(placement: Placement, units: Sequence[str], role: str) -> str:
    return _list_nodes([placement.open_nodes(units[-1], role)])
