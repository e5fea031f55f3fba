"""The steps that change Corosync's configuration: by its reloads and starts, its files, and new members.

Source: corosync 3.1.9, exec/cfg.c (each node reads its own file at a reload) and exec/totemconfig.c (a new key counts
as new encryption).
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Event
from pcmklog.state.config.changes import WORD
from pcmklog.state.membership.isolation import find_isolation
from pcmklog.state.membership.unreadable_packets import list_packets_of_other_key, list_unreadable_packets
from pcmklog.state.procedures.model import STEP_REACTION_S, WorkStep
from pcmklog.state.procedures.witnesses.cib_history import load_cib_before
from pcmklog.state.procedures.witnesses.commands import list_commands
from pcmklog.state.procedures.witnesses.corosync_files import (
    EDIT_TO_RELOAD_S,
    list_device_events,
    list_file_steps,
    map_last_files,
)
from pcmklog.state.procedures.witnesses.nodes import date_first_start, group_parent_runs
from pcmklog.store import Store, once

MAX_RELOADS = 50  # the latest are examined
NEWCOMER_S = 30.0  # by which the first start of a new node follows the begin of the logs at least
BY_COMMAND = ("cipher", "key", "token", "qdevice-added", "qdevice-removed")


class Reload(NamedTuple):
    """A reload of the cluster: the line of each node, and what they logged about it."""

    ts: float
    requests: tuple[Event, ...]
    results: tuple[Event, ...]

    def select(self, *kinds: str) -> list[Event]:
        """Return its results of some kinds."""
        return [event for event in self.results if event.kind in kinds]


@once
def list_reloads(store: Store) -> list[Reload]:
    """Return the reloads in order of time."""
    if not store.has("corosync.reload_requested"):
        return []
    found: list[Reload] = []
    kinds = "corosync.reload_requested", "corosync.reload_failed", "totem.crypto_changed", "totem.link_configured"
    for event in store.events(*kinds):
        last = found[-1] if found and (event.ts or inf) - found[-1].ts <= SAME_MOMENT_S else None
        if event.kind != kinds[0]:
            found[-1:] = [last._replace(results=(*last.results, event))] if last else found[-1:]
        elif last and all(request.node != event.node for request in last.requests):
            found[-1] = last._replace(requests=(*last.requests, event))
        elif event.ts is not None:
            found.append(Reload(event.ts, (event,), ()))
    return found[-MAX_RELOADS:]


def list_new_encryption(store: Store, reload: Reload) -> list[Event]:
    """Return a line of each node that got a new key or cipher from a reload.

    One whose log breaks off in the reload got it, if the others could not read a packet from then on.
    """
    if changed := reload.select("totem.crypto_changed"):
        return changed
    first = next(iter(list_unreadable_packets(store)), None)
    done = {event.node for event in reload.select("totem.link_configured")}
    is_split = done and first and 0 <= (first.ts or inf) - reload.ts <= SAME_MOMENT_S
    return [event for event in reload.requests if event.node not in done] if is_split else []


def list_corosync_steps(store: Store, node_steps: Sequence[WorkStep]) -> list[WorkStep]:
    """Return the changes, and the reloads.  A change that several witnesses show comes once, by the best of them."""
    reloads = list_reloads(store)
    stops = [step for step in node_steps if step.kind == "stop" and step.end_proof is not None]
    loads = sorted([*(reload.ts for reload in reloads), *(stop.last_seen for stop in stops)])
    edits = [_date_by_reload(step, reloads) for step in (*list_file_steps(store), *_read_commands(store, loads))]
    logged = *_read_reloads(store, reloads), *_compare_links(store, reloads), *_compare_addresses(store, loads)
    ciphers = [step.ts for step in edits if step.kind == "cipher"]  # the file may be written again after the reload
    found: dict[tuple[str, str, float], WorkStep] = {}
    for step in (*edits, *logged, *_infer_encryption(store, edits), *_infer_key(store, node_steps, edits)):
        if (
            step.kind != "key"
            or step.command
            or not any(-SAME_MOMENT_S <= at - step.ts <= STEP_REACTION_S for at in ciphers)
        ):
            known = found.setdefault(key := (step.kind, step.node, step.ts), step)
            found[key] = known._replace(command=known.command or step.command)
    return [
        *found.values(),
        *(WorkStep(reload.ts, "reload", reload.requests[0].id) for reload in reloads),
        *_find_newcomers(store),
        *(_list_device_stops(store) if any(step.kind == "qdevice-removed" for step in edits) else ()),
    ]


def _list_device_stops(store: Store) -> Iterator[WorkStep]:
    for event in list_device_events(store):
        if event.kind == "unit.stopped" and event.ts and event.node:
            yield WorkStep(event.ts, "qdevice-stop", event.id, event.node)


def _date_by_reload(step: WorkStep, reloads: Sequence[Reload]) -> WorkStep:
    """Return a change at the time of the reload that put it into effect, if there is one."""
    later = (reload.ts for reload in reloads if -1 <= reload.ts - step.ts <= EDIT_TO_RELOAD_S)
    return step if step.kind == "edit" else step._replace(ts=next(later, step.ts))


def _infer_encryption(store: Store, edits: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that an edit of unknown content was one of the encryption, if packets were unreadable only after it."""
    if [step.kind for step in edits] == ["edit"] and not store.has("totem.crypto_changed"):
        first = next(iter(list_unreadable_packets(store)), None)
        if first and 0 <= (first.ts or inf) - edits[0].ts <= EDIT_TO_RELOAD_S:
            yield WorkStep(edits[0].ts, "cipher", first.id)


def _infer_key(store: Store, node_steps: Sequence[WorkStep], edits: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that the key had changed, if members could not read each other after a restart that changed nothing else.

    A reboot can change much else.
    """
    first = next(iter(list_packets_of_other_key(store)), None)
    if first is None or first.ts is None or edits or store.has("totem.crypto_changed"):
        return
    files = map_last_files(store)
    settings = {
        tuple(sorted((path, version.file.get(path)) for path in version.file.values)) for version in files.values()
    }
    near = [step for step in node_steps if abs(first.ts - step.last_seen) <= STEP_REACTION_S]
    is_unchanged = len(settings) == 1 < len(files) == len(store.table("node"))
    is_restart = {step.kind for step in near} <= {"stop", "all-stopped"}
    if (
        is_unchanged
        and is_restart
        and any(step.node and find_isolation(store, step.node, step.last_seen) for step in near)
    ):
        yield WorkStep(min(step.last_seen for step in near), "key", first.id)


def _compare_addresses(store: Store, loads: Sequence[float]) -> Iterator[WorkStep]:
    """Yield the links that got another address than a node had logged before, or one that it was just given."""
    known: dict[tuple[str, str], str] = {}
    for event in store.events("totem.link_configured") if loads else ():
        if event.node is None or event.ts is None or event.fields["address"].startswith("127."):
            continue
        link, address = event.fields["link"], event.fields["address"]
        old, known[event.node, link] = known.get((event.node, link), ""), address
        earlier = list_commands(store, "address", event.ts - EDIT_TO_RELOAD_S, event.ts) if old != address else []
        command = next((typed for typed in earlier if address in WORD.findall(typed.subject)), None)
        if old not in ("", address) or (command and link == "0"):
            yield WorkStep(event.ts, "address", event.id, event.node, link, old, address, command=command)


def _read_commands(store: Store, loads: Sequence[float]) -> Iterator[WorkStep]:
    """Yield the changes that a command names, if Corosync read its files afterwards, or one was written then."""
    effects = sorted([*loads, *filter(None, (version.written for version in map_last_files(store).values()))])
    for kind in BY_COMMAND if effects else ():
        for command in list_commands(store, kind, effects[0] - EDIT_TO_RELOAD_S, effects[-1] + 1):
            if any(-1 <= at - command.ts <= EDIT_TO_RELOAD_S for at in effects):
                yield WorkStep(command.ts + 1, kind, command.proof, command=command)


def _read_reloads(store: Store, reloads: Sequence[Reload]) -> Iterator[WorkStep]:
    """Yield the reloads that brought new encryption; unless corosync.conf was edited for one, that was the key."""
    files = map_last_files(store)
    for reload in reloads:
        for event in list_new_encryption(store, reload)[:1]:
            written = files[event.node].written if event.node in files else None
            is_edited = (
                written and written <= reload.ts and not any(written <= other.ts < reload.ts for other in reloads)
            )
            yield WorkStep(reload.ts, "cipher" if is_edited else "key", event.id)


def _compare_links(store: Store, reloads: Sequence[Reload]) -> Iterator[WorkStep]:
    """Yield the links that came or went: a reload lists those that stay; a new one comes up, an old one is reset."""
    events = (
        store.dated_events("totem.link_configured", "knet.link_up", "knet.link_down", "knet.mtu_reset")
        if reloads
        else []
    )
    for reload in reloads:
        configured = reload.select("totem.link_configured")
        now = {event.fields["link"]: event for event in configured}
        earlier = [event for event in events if event.ts < reload.ts and event not in configured]
        lists = [event for event in earlier if event.kind == "totem.link_configured"]
        before = {event.fields["link"] for event in lists if event.ts >= lists[-1].ts - SAME_MOMENT_S}
        soon = [event for event in events if 0 <= event.ts - reload.ts <= STEP_REACTION_S]
        risen = {event.fields.get("link") for event in soon if event.kind == "knet.link_up"}
        is_newcomer = risen >= now.keys()  # all links to a node come up
        for link, event in now.items():
            is_first_up = link in risen and not is_newcomer and all(old.fields.get("link") != link for old in earlier)
            if link not in before and (before or is_first_up):
                yield WorkStep(reload.ts, "link-added", event.id, subject=link)
        reset = {event.fields["link"] for event in soon if (event.ts or inf) <= reload.ts + SAME_MOMENT_S}
        for link in sorted((before | reset) - now.keys()) if now else ():
            yield WorkStep(reload.ts, "link-removed", reload.requests[0].id, subject=link)


def _find_newcomers(store: Store) -> Iterator[WorkStep]:
    """Yield the first start of each node that the CIB of the running cluster did not have."""
    began = date_first_start(store)
    for run, *_ in group_parent_runs(store).values():
        if run.began and run.began_event is not None and run.began > began + NEWCOMER_S:
            cib = load_cib_before(store, run.began)
            if (
                cib
                and cib.resources
                and all(name.partition(".")[0] != run.node for name in cib.nodes)
                and run.node not in cib.nodes
            ):
                yield WorkStep(run.began, "node-added", run.began_event, run.node)
