"""The guides and the runbooks, as labelled rows."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from pcmklog.parsers.software.facts import list_software
from pcmklog.rules.advice.cautions import WITH_STOPS
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import load_cautions
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.render import render_steps, state_goals
from pcmklog.rules.advice.runbook import Runbook, load_guides, load_runbooks
from pcmklog.state.nodes.stacks import SYSV
from pcmklog.words import fill_placeholders

LabelledRow = tuple[str, str]
NOT_PLAYED = "We have not tested this guide on a cluster, and nothing here is checked against yours."
PLAYED = "We tested this runbook in our lab. `pcmklog analyze` checks it against your cluster, but this page does not."
SPELLING = "Unless a step says otherwise, the commands are for current releases with systemd."
SYSV_SPELLING = "Unless a step says otherwise, the commands are for systems with init scripts."
WAY_BACK = "The way back, only if you need to undo the change"
ABOUT_RESOURCES = ("first-start", "moves", "stops", "checks", "restarts", "resync")  # the others name nodes
REPLICA_GUIDE = "rebuild-replica"
REPLICA_CASES = {
    "former_primary": "To give up the copy on <node>:",
    "last_primary": "To go on with the failed primary on <node>:",
    "promote": "To go on with a secondary, the new <primary>:",
    "adopt": "After a promotion by hand:",
}


def describe_recovery(name: str, shell: str | None = None) -> Iterator[tuple[str, list[LabelledRow]]]:
    """Yield the heading and the rows of each section on a guide or a goal; nothing for another name."""
    for guide_name, guide in load_guides().items():
        if name == guide_name or _normalise(name) in map(_normalise, guide.get("aliases", ())):
            yield from _describe_guide(guide_name, guide, shell)
    if name == REPLICA_GUIDE:
        yield from _describe_replicas(shell)
    if book := load_runbooks().get(name):
        yield f"{name}: {book.form['default']['aim']}", [*_list_limits(book), *_list_forms(book, shell)]


def _normalise(alias: str) -> str:
    """Return a setting without the spaces and separators, in which `ver: 0`, `ver:0` and `ver=0` differ."""
    return re.sub(r"[\s:=`]", "", alias).lower()


def _describe_guide(name: str, guide: Mapping[str, Any], shell: str | None) -> Iterator[tuple[str, list[LabelledRow]]]:
    """Yield the steps of a guide, and its way back as a separate section."""
    stacks = guide["needs"].get("stack", [])
    stacks = [stacks] if isinstance(stacks, str) else stacks
    init = "sysv" if stacks and SYSV.issuperset(stacks) else None
    if "tested" in guide:
        status = "tested", guide["tested"]
    else:
        status = "untested", f"{NOT_PLAYED} {SYSV_SPELLING if init else SPELLING}"
    stack = stacks[0] if len(stacks) == 1 else None  # a guide for one stack omits the commands of the others
    steps = _list_steps(guide["steps"], "step {number}", shell, init, stack)
    yield f"{name}: {guide['title']}", [status, ("only if", guide["safe_if"]), *steps]
    if "way_back" in guide:
        yield WAY_BACK, [*_list_steps(guide["way_back"], "undo {number}", shell, init, stack)]


def _list_steps(
    template: str, label: str, shell: str | None, init: str | None = None, stack: str | None = None
) -> Iterator[LabelledRow]:
    environment = Environment().with_facts(shell=shell, init=init, stack=stack)
    for number, step in enumerate(render_steps(template, environment), 1):
        for at, line in enumerate(state_goals(step).text.splitlines()):
            yield "" if at else label.format(number=number), line.strip()


def _describe_replicas(shell: str | None) -> Iterator[tuple[str, list[LabelledRow]]]:
    """Yield what the file of each service says on choosing a copy."""
    services: dict[tuple[LabelledRow, ...], list[str]] = {}  # several agents of a service have the same steps
    for software in list_software():
        rows: list[LabelledRow] = []
        for key, case in REPLICA_CASES.items():
            if template := software.replication.get(key):
                rows += [("case", case), *_list_steps(f"1. {template}", "", shell)]
        if rows:
            services.setdefault(tuple(rows), []).append(software.name)
    for steps, names in services.items():
        yield f"With {' or '.join(names)}", [*steps]


def _list_limits(book: Runbook) -> Iterator[LabelledRow]:
    """Yield the hazards and the conditions that withhold a runbook, and what else it can bring about."""
    words = load_words()
    yield "tested", f"{PLAYED} {SPELLING}"
    for kind, hazard in words.hazard.items():
        if book.reach.get(kind) == "never" or book.admits.get(kind) == "always":
            continue
        clause = hazard.clause
        if book.reach.get(kind) == "resource":
            clause += ", if that concerns this resource or one tied to it"
        if kind in book.admits:
            clause += ", unless `pcmklog analyze` advises it"
        if hazard.guide:
            clause += f"; see `pcmklog explain {hazard.guide}`"
        yield "not while", clause
    if book.conditions:
        yield "rule out", "Each of these objections also withholds it, where it applies:"
    yield from (("", f"- {words.unmet[name]}") for name in book.conditions)
    for name in book.announces:
        names = "<resources>" if name in ABOUT_RESOURCES else "<nodes>"
        yield "effect", fill_placeholders(words.announcement[name], {"names": names})
        if name in WITH_STOPS:
            yield "", load_cautions()["failed-stop"]["general"]


def _list_forms(book: Runbook, shell: str | None) -> Iterator[LabelledRow]:
    if book.check:
        yield from _list_steps(f"1. {book.check}", "check", shell)
    if book.power:
        yield from _list_steps(f"1. {book.power}", "first", shell)
    for at, form in enumerate(book.form.values()):
        yield from _list_steps(f"1. {form['step']}", "or" if at else "step", shell)
