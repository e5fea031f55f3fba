"""A node could not be fenced.

## What it finds
Fencing operations that failed, according to Pacemaker's fencer or controller or to CMAN's fenced (`fence X failed`).
Attempts on one node that follow each other are one finding, whether a later one succeeded (then FEN601 stands beside
it) or not. The reason is what the fence agent itself wrote, where that is logged.

## Why it matters
Nothing that ran on the node may be started elsewhere until the node is known to be off: the service stays down
although healthy nodes are there. With CMAN, DLM and GFS wait too.

## What to do
1. [changes] Fix fencing for <node>. First find out why the fencing operation failed. Correct any login, address, plug
   or permission problem, or increase a timeout that is too short (`fencing-timeout`, or `stonith-timeout` before
   Pacemaker 3.0.2).
2. [asks] Check that the fence device responds, using its configured parameters:
   @query-fence-agent on='the node that tried it'
3. [reads] If no device can fence <node>, see `pcmklog explain confirm-fencing`.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.windows import SAME_ATTEMPT_S
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.engine.unread_actions import detect_unread_actions
from pcmklog.rules.fencing._episodes import select_episodes
from pcmklog.rules.fencing._status import (
    is_being_fenced,
    list_history,
    make_history_candidate,
    name_executioner,
    name_target,
)
from pcmklog.state.fencing.agents import AgentError, choose_reason, select_agent_errors
from pcmklog.state.fencing.episodes import FencingEpisode
from pcmklog.state.fencing.requests import ATTEMPT_KINDS, FENCING_KINDS
from pcmklog.store import Store
from pcmklog.words import clock, times

MAX_AGENT_LINES = 4
NOT_RUN = ("Not installed (complete)", "Not installed (Done)")


@rule("FEN602", "fencing-failed", "critical", reads=FENCING_KINDS)
def fencing_failed(store: Store) -> Iterator[Finding]:
    """Report failed fencing, in one finding for each target and episode."""
    yield from _list_unreported(store)
    for episode, entry in select_episodes(store, "fencing-failed"):
        if episode.failures:
            yield replace(_report(store, episode), entry=entry)


def _report(store: Store, episode: FencingEpisode) -> Finding:
    failed, errors = episode.failures, _list_agent_errors(store, episode)
    first, last = failed[0].ts, failed[-1].ts
    reason = choose_reason(errors) or _find_logged_reason(episode)
    has_no_device = not errors and any(words in reason for words in ("No fence device", "No such device"))
    shown = "the fence agent could not be run" if reason in NOT_RUN else reason
    lead = f"Fencing of {episode.target} failed at {clock(first)}{_word_attempts(episode)}"
    return Finding(
        episode.target,
        f"{lead}{f': {shown}' if shown else ''}{_word_later_success(episode)}.",
        quote=reason,
        lead=f"{lead}.",
        at=first,
        until=last if first is not None and last is not None and last > first else None,
        evidence=tuple(_list_proofs(episode, errors)[:MAX_COURSE_LINES]),
        nodes=tuple(dict.fromkeys((episode.target, *(row.node for row in failed if row.node)))),
        advice=get_advice("FEN602", "without-device") if has_no_device else "",
        variant="no-device" if has_no_device else "",
    )


def _find_logged_reason(episode: FencingEpisode) -> str:
    results = (row.result for row in episode.select_lines(("fenced.agent_result",)) if row.result != "success")
    return next(filter(None, (*(row.reason for row in episode.failures), *results)), "")


def _list_unreported(store: Store) -> Iterator[Finding]:
    """Yield the successful fencing operations that Pacemaker could not report to CMAN."""
    for event in store.events("fencing.cman_told"):
        if event.text.startswith(("Could not notify CMAN", "Confirmation of CMAN")):
            target = event.fields.get("target") or "the node"
            yield Finding(
                event.fields.get("target"),
                f"Pacemaker fenced {target} at {clock(event.ts)} but could not report this to CMAN.",
                at=event.ts,
                evidence=(event.id,),
                nodes=tuple(name for name in (event.fields.get("target"), event.node) if name),
                severity="error",
                variant="cman-not-told",
                extra={"target": event.fields.get("target", "")},
            )


def _list_agent_errors(store: Store, episode: FencingEpisode) -> list[AgentError]:
    """Return what the agents wrote from the request to the last failure."""
    last = episode.failures[-1].ts
    return (
        select_agent_errors(store, episode.began, last + SAME_ATTEMPT_S)
        if episode.began is not None and last is not None
        else []
    )


def _list_proofs(episode: FencingEpisode, errors: list[AgentError]) -> list[int]:
    first = [
        *(row.id for row in episode.failures[: MAX_COURSE_LINES // 2]),
        *(error.event for error in errors[:MAX_AGENT_LINES]),
    ]
    return list(dict.fromkeys((*first, *episode.events)))


def _word_attempts(episode: FencingEpisode) -> str:
    """Word the number of failed requests; where the logs lack the requests, pauses tell the failures apart."""
    attempts, last = 0, float("-inf")
    for row in episode.failures:
        if row.ts is not None and row.ts - last > SAME_ATTEMPT_S:
            attempts += 1
        last = row.ts if row.ts is not None else last
    failed = [request for request in episode.requests if request.outcome == "failed"]
    requests = len({request.operation for request in failed} - {""})
    attempts = max(attempts, requests or sum(bool(request.select_lines(ATTEMPT_KINDS)) for request in failed))
    return f" ({times(attempts)})" if attempts > 1 else ""


def _word_later_success(episode: FencingEpisode) -> str:
    how = "an administrator confirmed it" if episode.is_confirmed else "it succeeded"
    return f", but {how} at {clock(episode.fenced)}" if episode.fenced is not None else ""


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report failed or unfinished fencing in the last day's history, and unclean nodes that were still online."""
    yield from detect_unread_actions(store, "fencing")
    for fact in list_history(store):
        what = f"Fencing of {name_target(fact)}{name_executioner(fact)}"
        if fact.state.startswith("failed"):
            later = ", but a later attempt succeeded" if "successful" in fact.state else ""
            what = f"{what} failed{f' ({fact.reason})' if fact.reason else ''}"
            finding = status_finding(fact, fact.name, what, severity="warning" if later else None)
            finding = replace(finding, title=f"{finding.title.removesuffix('.')}{later}.")
            yield make_history_candidate(store, fact, finding)
        elif fact.state == "pending":
            finding = status_finding(fact, fact.name, f"{what} had not finished", variant="pending", severity="warning")
            yield make_history_candidate(store, fact, finding, ("FEN",))
    for fact in facts_about(store, "node", "unclean"):
        if fact.says_online and not is_being_fenced(store, fact):
            what = f"{fact.name} had to be fenced, and was still online"
            yield status_candidate(store, fact, status_finding(fact, fact.name, what, variant="still-online"), ("FEN",))
