"""Sum up what a paste does show: its events, and its status output."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby

from pcmklog.common import packaged
from pcmklog.model import Event
from pcmklog.parsers.resource_names import parse_operation_key
from pcmklog.rules.known.lines import read_short_input
from pcmklog.rules.known.matching import Proof
from pcmklog.state.status.status_facts import Stated, list_status_facts
from pcmklog.store import Store
from pcmklog.words import NOBODY, list_first

MAX_NAMES, MAX_CLAUSES = 6, 5


def name_subject(event: Event) -> str:
    """Return the resource or unit of an event; empty if it has none."""
    names = (event.fields.get(key) for key in ("rsc", "unit", "description"))
    return next(filter(None, names), "").partition(" - ")[0] or parse_operation_key(event.fields.get("op_key", ""))[0]


def name_operation(event: Event) -> tuple[str, str, str | None]:
    """Return the subject, the task and the node of an event."""
    key = event.fields.get("op_key", "")
    task = "probe" if key.endswith("_monitor_0") else event.fields.get("task") or parse_operation_key(key)[1]
    return name_subject(event), task, event.fields.get("node") or event.node


def summarize_events(events: Sequence[Event]) -> list[str]:
    """Return the last things that happened, as clauses in their order."""
    clauses = []
    for (form, node), group in groupby(_list_forms(events), lambda one: one[:2]):
        names = list_first([*dict.fromkeys(name for _, _, name in group)], MAX_NAMES)
        clauses.append(form.format(names=names, on="" if node in (None, NOBODY) else f" on {node}"))
    return [*dict.fromkeys(reversed(clauses))][:MAX_CLAUSES][::-1]


def _list_forms(events: Sequence[Event]) -> Iterator[tuple[str, str | None, str]]:
    """Yield the wording, node and subject of each event that has one; no request whose result is there."""
    forms = packaged.table(__package__, "paste.toml")["shows"]
    done = {name_operation(one) for one in events if one.kind == "resource.ok"}
    tasks = {(name, f"resource.{task}_planned") for name, task, _ in done}
    controllers: dict[str | None, int] = {}
    for event in events:
        if event.daemon in ("pacemaker-controld", "crmd") and event.pid and event.node not in (None, NOBODY):
            if controllers.get(event.node, event.pid) != event.pid:
                yield "Pacemaker's controller{on} logged with a new process id, so it was restarted", event.node, ""
            controllers[event.node] = event.pid
        name, task, node = operation = name_operation(event)
        if (event.kind != "resource.ok" and operation in done) or (name, event.kind) in tasks:
            continue
        form = forms.get(f"{event.kind} {task or event.fields.get('code')}") or forms.get(event.kind)
        if event.kind.endswith("_planned"):
            where = event.fields.get("where", "").split()
            node = where[0] if len(where) == 1 else None
        if form and "blocked" not in event.text and (name or "{names}" not in form):
            yield form, node, name


def summarize_status(store: Store) -> Iterator[str]:
    """Yield what the last output of each command says on each host; all but nodes and resources is quoted."""
    texts = {one.proof: " ".join(one.text.split()).removeprefix("* ") for one in read_short_input(store)}
    latest = _find_latest_outputs(store)
    for (tool, host), facts in latest.items():
        origin = f"{tool} on {host}: " if sum(other == tool for other, _ in latest) > 1 and host else ""
        for text in (*_summarize_states(facts), *dict.fromkeys(_quote_others(facts, texts))):
            yield origin + text


def _find_latest_outputs(store: Store) -> dict[tuple[str, str | None], list[Stated]]:
    pasted = {one.proof for one in read_short_input(store)}
    outputs = ([*facts] for _, facts in groupby(list_status_facts(store), lambda fact: fact.snapshot))
    return {(facts[0].tool, facts[0].host): facts for facts in outputs if facts[0].proof in pasted}


def _quote_others(facts: Sequence[Stated], texts: Mapping[Proof, str]) -> Iterator[str]:
    """Yield the lines on failures, quorum and the like; of those that differ only in their time, the first."""
    alike: dict[tuple[str | None, ...], list[Stated]] = {}
    for one in facts:
        if one.subject not in ("node", "resource") and one.proof in texts:
            alike.setdefault((one.subject, one.name, one.state, one.node, one.action, one.reason), []).append(one)
    for first, *more in alike.values():
        text = (
            f"On {first.node}, {texts[first.proof]}"
            if first.subject == "failures" and first.node
            else texts[first.proof]
        )
        yield f"{text} (and {len(more)} more)" if more else text


def _summarize_states(facts: Sequence[Stated]) -> Iterator[str]:
    nodes = _group_names(((one.said or one.state).lower(), one.name) for one in facts if one.subject == "node")
    if nodes:
        yield "Nodes: " + "; ".join(f"{names} {state}" for state, names in nodes.items())
    resources = _group_names((one.describe_state(), one.name) for one in facts if one.subject == "resource")
    yield from (f"{state}: {names}" for state, names in resources.items())


def _group_names(pairs: Iterable[tuple[str, str]]) -> dict[str, str]:
    groups: dict[str, list[str]] = {}
    for state, name in dict.fromkeys(pairs):
        groups.setdefault(state, []).append(name)
    return {state: ", ".join(names) for state, names in groups.items()}
