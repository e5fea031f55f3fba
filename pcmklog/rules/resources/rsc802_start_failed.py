"""A resource could not be started, promoted, demoted or migrated.

## What it finds
Start, promote, demote, reload and migration operations that failed. A timeout is RSC804. With Proxmox VE, guests that
HA gave up on (state `error`) are found too.

## Why it matters
The service is down, or runs on another node. With the default `start-failure-is-fatal=true` one failed start is enough
to keep the resource off that node until the failure is cleaned up.

## What to do
1. [reads] Read what the agent and the service logged during the start:
   @read-log
2. [reads] For `not installed` or `not configured`, compare packages, files and parameters with a node where it starts.
3. [reads] If the cause was not found, see `pcmklog explain debug-agent`.
4. @goal failure-cleared form=node
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.resources._operations import READS, advise_on_denial, group_episodes, quote_bare_output
from pcmklog.rules.resources._status import abandoned_resources, failed_operations, timed_out
from pcmklog.state.resources.failures import DECLARED, find_failures
from pcmklog.store import Store
from pcmklog.words import clock

TASKS = {"start", "promote", "demote", "migrate_to", "migrate_from", "reload", "reload-agent"}


@rule("RSC802", "start-failed", "error", reads=(*READS, "ha.service_failed"))
def start_failed(store: Store) -> Iterator[Finding]:
    """Report the starts that failed, by node."""
    for episode in group_episodes(store, lambda failure: failure.task in TASKS and not failure.timed_out):
        yield advise_on_denial(store, episode.finding())
    yield from _given_up(store)
    yield from quote_bare_output(store, TASKS)


def _given_up(store: Store) -> Iterator[Finding]:
    """Guests that Proxmox HA leaves alone, where no failed operation says why."""
    known = {failure.rsc for failure in find_failures(store)}
    groups: dict[str, list[Event]] = {}
    for event in store.events("ha.service_failed"):
        groups.setdefault(event.fields.get("rsc", "a service").strip("'"), []).append(event)
    for resource, lines in groups.items():
        if resource not in known:
            at, node = lines[0].ts, lines[0].node
            title = f"Proxmox HA gave up on {resource} at {clock(at)} (error state), according to {node}."
            finding = report_series(node, title, lines)
            yield replace(finding, extra={"resource": resource}, resources=(resource,), variant="proxmox-gave-up")


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report failed starts, promotions and migrations, and guests that Proxmox HA gave up on."""
    yield from failed_operations(
        store, lambda fact: fact.action not in ("", "stop", "monitor", "probe", DECLARED) and not timed_out(fact)
    )
    yield from abandoned_resources(
        store,
        ("ha-manager status", "ha-manager"),
        "Proxmox HA gave up on {name}{where} (error state)",
        "proxmox-gave-up",
        ("RSC801",),
    )
