"""Tell the state that `pcs status`, crm_mon or a like command showed, where no CIB has a status."""

from collections.abc import Sequence

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.timeline import time_parser
from pcmklog.query.why.chains import Json
from pcmklog.query.why.present import MAX_EXPLAINED, NODE_STATES
from pcmklog.state.status.status_facts import Stated, group_by_snapshot, list_status_facts
from pcmklog.store import Store
from pcmklog.words import listing

NEEDS_CIB = (
    "Status output shows the state but not its reason, such as a constraint, an attribute or a fail count. That needs "
    "the live CIB: run `cibadmin --query > cib.xml` on a node of the cluster, and ask again with that file."
)
NO_GROUPS = "For a group or clone, name one of its members, or add the output of `cibadmin --query`."
# By the state of a fact: the state of the answer, and the same in words.
RESOURCE_STATES = {
    "failed": ("failed", "FAILED"),
    "blocked": ("failed", "FAILED and blocked"),
    "active twice": ("failed", "active on several nodes"),
    "disabled": ("stopped", "stopped and disabled (target-role=Stopped)"),
    "stopped": ("stopped", "stopped"),
    "unmanaged": ("running", "unmanaged"),
    "started": ("running", "running"),
}
MAX_FAILURES = 3  # of one resource


def list_shown_names(store: Store) -> list[str]:
    """Return the resources and nodes that status output names."""
    return [_get_name(fact) for fact in list_status_facts(store) if fact.subject in ("resource", "node", "operation")]


def explain_shown(answer: Json, store: Store, units: Sequence[str]) -> None:
    """Add the state of the subject or its `units`; without a subject, that of all that is not as it should be."""
    subject, latest = answer["subject"], _find_latest(store)
    if subject is None:
        names = [name for name, facts in latest.items() if any(map(_is_in_trouble, facts))]
    else:
        names = [name for name in dict.fromkeys((subject, *units)) if name in latest]
    found = [_explain(store, name, latest[name]) for name in names[:MAX_EXPLAINED]]
    if len(names) > MAX_EXPLAINED:
        answer["notes"].append(f"Status output shows {len(names) - MAX_EXPLAINED} more; ask for one by name.")
    if latest and subject is None and not found:
        answer["notes"].append("The status output shows no resource that is stopped and no node that is not online.")
    answer["explanations"] += found


def _get_name(fact: Stated) -> str:
    return fact.name if fact.subject == "node" else strip_instance(fact.name)


def _find_latest(store: Store) -> dict[str, list[Stated]]:
    """Return for each resource and node the facts of the last output that shows it."""
    latest: dict[str, list[Stated]] = {}
    for facts in group_by_snapshot(store):
        own: dict[str, list[Stated]] = {}
        for fact in facts:
            if fact.subject in ("resource", "node", "operation", "promotion"):
                own.setdefault(_get_name(fact), []).append(fact)
        latest |= own
    return latest


def _is_in_trouble(fact: Stated) -> bool:
    return fact.subject != "operation" and fact.state not in ("started", "online")


def _explain(store: Store, name: str, facts: Sequence[Stated]) -> Json:
    first = facts[0]
    nodes = [fact for fact in facts if fact.subject == "node"]
    state, words = (nodes[0].state, NODE_STATES.get(nodes[0].state, nodes[0].state)) if nodes else _judge(facts)
    when = f" at {time_parser.format_time(first.taken, store.zone)}" if first.taken else ""
    (place,) = store.evidence(first.proof)
    sentences = [f"{name} was {words}{when}, according to {first.tool} ({place.file}:{place.line})."]
    for fact in [fact for fact in facts if fact.subject == "operation"][-MAX_FAILURES:]:
        result = ": ".join(filter(None, (fact.said, fact.reason)))
        where = f" on {fact.node}" if fact.node else ""
        sentences.append(f"Its {fact.action} {fact.state}{where}" + (f" ({result})." if result else "."))
    return {"name": name, "state": state, "summary": " ".join(sentences), "chain": []}


def _judge(facts: Sequence[Stated]) -> tuple[str, str]:
    """Return the state of a resource, and in words that of each of its instances."""
    places: dict[str, set[str]] = {}
    for fact in facts:
        if fact.subject == "resource":
            places.setdefault(fact.state, set()).update(filter(None, [fact.node]))
    if not places:
        return "unknown", "listed with a failed action"
    known = {state: RESOURCE_STATES.get(state, ("unknown", state)) for state in places}
    words = [known[state][1] + (f" on {listing(sorted(nodes))}" if nodes else "") for state, nodes in places.items()]
    states = {state for state, _ in known.values()}
    state = next(each for each in ("failed", "running", "stopped", "unknown") if each in states)
    if state == "running" and any(fact.subject == "promotion" for fact in facts):
        return "not promoted", f"{listing(words)}, and promoted nowhere"
    return state, listing(words)
