"""The guides and the runbooks, as labelled rows."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.parsers.software.facts import list_software
from pcmklog.rules.advice.cautions import WITH_STOPS, load_cautions
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.render import render_steps, state_goals
from pcmklog.rules.advice.runbook import Runbook, load_guides, load_runbooks
from pcmklog.words import fill_placeholders

Row = tuple[str, str]
NOT_PLAYED = "We have not played this guide on a cluster, and nothing here is checked against yours."
PLAYED = "We have played this runbook in our lab. `pcmklog analyze` checks it against your cluster; this page does not."
SPELLING = "Unless a step says otherwise, the commands are for current releases with systemd."
ABOUT_RESOURCES = ("first-start", "moves", "stops", "checks", "restarts", "resync")  # the others name nodes
REPLICA_GUIDE = "rebuild-replica"
REPLICA_CASES = {
    "former_primary": "To give up the copy on <node>:",
    "last_primary": "To go on with the failed primary on <node>:",
    "promote": "To go on with a secondary, the new <primary>:",
    "adopt": "After a promotion by hand:",
}


def describe_recovery(name: str, shell: str | None = None) -> Iterator[tuple[str, list[Row]]]:
    """Yield the heading and the rows of each section on a guide or a goal; nothing for another name."""
    if guide := load_guides().get(name):
        rows = [("untested", f"{NOT_PLAYED} {SPELLING}"), ("only if", guide["safe_if"])]
        yield f"{name}: {guide['title']}", [*rows, *_list_steps(guide["steps"], "step {number}", shell)]
    if name == REPLICA_GUIDE:
        yield from _describe_replicas(shell)
    if book := load_runbooks().get(name):
        yield f"{name}: {book.form['default']['aim']}", [*_list_limits(book), *_list_forms(book, shell)]


def _list_steps(template: str, label: str, shell: str | None) -> Iterator[Row]:
    for number, step in enumerate(render_steps(template, Environment().with_facts(shell=shell)), 1):
        for at, line in enumerate(state_goals(step).text.splitlines()):
            yield "" if at else label.format(number=number), line.strip()


def _describe_replicas(shell: str | None) -> Iterator[tuple[str, list[Row]]]:
    """Yield what the file of each service says on choosing a copy."""
    services: dict[tuple[Row, ...], list[str]] = {}  # several agents of a service have the same steps
    for software in list_software():
        rows: list[Row] = []
        for key, case in REPLICA_CASES.items():
            if template := software.replication.get(key):
                rows += [("case", case), *_list_steps(f"1. {template}", "", shell)]
        if rows:
            services.setdefault(tuple(rows), []).append(software.name)
    for steps, names in services.items():
        yield f"With {' or '.join(names)}", [*steps]


def _list_limits(book: Runbook) -> Iterator[Row]:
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


def _list_forms(book: Runbook, shell: str | None) -> Iterator[Row]:
    if book.check:
        yield from _list_steps(f"1. {book.check}", "check", shell)
    if book.power:
        yield from _list_steps(f"1. {book.power}", "first", shell)
    for at, form in enumerate(book.form.values()):
        yield from _list_steps(f"1. {form['step']}", "or" if at else "step", shell)
