"""A node was fenced.

## What it finds
Fencing operations that succeeded, according to Pacemaker's fencer or controller on any node or to CMAN's fenced
(`fence X success`), and fencing that an administrator confirmed by hand. All that is logged about one operation is
one finding, from the request to the result. Where the log ends before the result, the fencing that had begun.
The time is that of the device's own result, where it is logged: the cluster may learn of it only after a token timeout.

## Why it matters
Everything that ran on the node was down until another node took it over. The fencing itself worked: it protected the
data, and the node's last log lines may be missing.

## What to do
1. [asks] Find out why <node> had to be fenced. If the scheduler requested the fencing, it logged the reason:
   @search-detail-log pattern='will be fenced|Scheduling [Nn]ode .* for (STONITH|fencing)' on='the node that was the DC'
2. [asks] Check the preceding minute for a lost token (MEM401), a stopped Corosync (ORD101) or a failed stop (RSC801).
3. [asks] Check that the node has rejoined and is running its resources:
   @show-status
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import NOTIFICATION_S, OUTPUT_DELAY_S, OVERTAKING_S, PEER_DISCOVERY_S, STONITH_TIMEOUT_S
from pcmklog.database.near import TimeIndex
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import ONLY_REPORTED, Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.fencing._episodes import REQUESTS, SUCCESSES, select_episodes
from pcmklog.rules.fencing._power import PowerFailure, find_power_failure
from pcmklog.rules.fencing._status import (
    NOT_FENCING,
    is_being_fenced,
    list_history,
    make_history_candidate,
    name_executioner,
    name_target,
)
from pcmklog.state.episodes import fill_in_node
from pcmklog.state.fencing.episodes import FencingEpisode, find_race_loser
from pcmklog.state.fencing.requests import (
    ATTEMPT_KINDS,
    FENCING_KINDS,
    PLAN_KINDS,
    REQUEST_KINDS,
    map_idle_actions,
    read_fencings,
)
from pcmklog.state.fencing.startup import is_startup_fencing
from pcmklog.state.nodes.intervals import get_value_at, group_intervals
from pcmklog.state.nodes.run_index import index_messaging_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once
from pcmklog.words import clock, duration, join_in_order

RESULT_COVERAGE_S = 30.0  # of log after the last line about a fencing operation, in which its result would appear
RESOURCE_FAILED = compile_lazily(r"failed there|resource failure|failed action")
POST_JOIN = "post_join_delay"  # how long CMAN's fenced waits for the nodes that have not joined


class FencingRemark(NamedTuple):
    """Extra text for the finding of a fencing, with its own advice and the events that support it."""

    title: str = ""
    advice: str = ""
    events: tuple[int, ...] = ()
    explanation: str = ""
    variant: str = ""
    reason: str = ""


@rule("FEN601", "node-fenced", "critical", reads=FENCING_KINDS)
def node_fenced(store: Store) -> Iterator[Finding]:
    """Report each fencing operation that succeeded."""
    for episode, entry in select_episodes(store, *SUCCESSES):
        if episode.successes:
            yield replace(_report_success(store, episode), entry=entry)
    for episode, entry in select_episodes(store, *REQUESTS, "fencing-unconfirmed"):
        if _is_unfinished(store, episode):
            yield replace(_report_unfinished(store, episode), entry=entry)


def _report_success(store: Store, episode: FencingEpisode) -> Finding:
    target, fenced, began = episode.target, episode.fenced, _find_last_request(episode)
    note, is_doubtful = _make_remark(store, episode), _is_only_reported(store, episode)
    # Proxmox HA logs no result, but only what it does afterwards.
    is_upper_bound = fenced is not None and "from fenced node" in episode.successes[0].text
    how = f"reported as {_word_action(episode)}" if is_doubtful else _word_action(episode)
    when = f"{'before' if is_upper_bound else 'at'} {clock(fenced)}"
    extra = {"reason": note.reason} if note.reason else {}
    return Finding(
        target,
        f"{target} was {how}{_word_executor(episode)} {when}{note.title}.",
        at=began if began is not None else fenced,
        until=fenced if began is not None and fenced is not None and fenced > began else None,
        evidence=(*episode.events[:MAX_COURSE_LINES], *note.events),
        explanation=note.explanation or _explain_request(episode, began),
        advice=note.advice,
        variant=note.variant,
        extra=extra if is_upper_bound else extra | _name_outcome(episode, is_doubtful=is_doubtful),
    )


def _name_outcome(episode: FencingEpisode, *, is_doubtful: bool) -> dict[str, str]:
    if is_doubtful:
        return {"outcome": "was reported as fenced", ONLY_REPORTED: ""}
    return {"outcome": "was manually confirmed as fenced" if episode.is_confirmed else "was fenced"}


def _is_only_reported(store: Store, episode: FencingEpisode) -> bool:
    """Return whether the devices did nothing, or an excerpt shows the node running at or after its fencing."""
    if episode.successes[0].id in _list_idle_lines(store):
        return True
    fenced = episode.fenced
    if fenced is None or episode.is_confirmed or not is_excerpt(store):
        return False
    notices = (event.ts for event in store.events("fencing.of_us") if event.node == episode.target)
    if any(at is not None and abs(at - fenced) <= NOTIFICATION_S for at in notices):
        return True
    outputs = (fact.taken for fact in facts_about(store, "quorum", "no") if fact.host == episode.target)
    return any(at is not None and at > fenced for at in outputs)


@once
def _list_idle_lines(store: Store) -> set[int]:
    return {event for row in read_fencings(store) if row.id in map_idle_actions(store) for event in row.events}


def _make_remark(store: Store, episode: FencingEpisode) -> FencingRemark:
    if episode.is_confirmed:
        return FencingRemark(advice=get_advice("FEN601", "confirmed-by-hand"))
    power = find_power_failure(store, episode)
    if power and not (power.worked or power.has_booted):
        return FencingRemark(
            ", but could not be switched on again",
            get_advice("FEN601", "was-off" if power.has_returned else "left-off"),
            power.events,
        )
    note = _explain_occasion(store, episode)
    if power is None:
        return note
    why = (
        f"{note.explanation or _explain_request(episode, _find_last_request(episode))} {_describe_power(power)}".strip()
    )
    return note._replace(
        advice=note.advice or ("" if note.variant else get_advice("FEN601", "partly-on")),
        events=(*note.events, *power.events),
        explanation=why,
    )


def _describe_power(power: PowerFailure) -> str:
    all_the_same = f"{join_in_order(power.worked)} did" if power.worked else "it booted"
    return f"{join_in_order(power.failed)} failed to switch it on again, but {all_the_same}."


def _explain_occasion(store: Store, episode: FencingEpisode) -> FencingRemark:
    if episode.manual_command:
        return FencingRemark(variant="requested")
    for event in _select_near(
        store, "fencing.dump_heard", episode, episode.fenced, episode.successes[0].ts, OUTPUT_DELAY_S
    ):
        return FencingRemark(
            " after its kernel had crashed, according to fence_kdump", get_advice("FEN601", "kernel-dump"), (event.id,)
        )
    if episode.is_by_attribute:
        return FencingRemark(" on request, through its node attribute terminate", variant="requested")
    startup = _explain_startup(store, episode)
    return startup if startup.variant or not is_excerpt(store) else _quote_reason(episode)


def _quote_reason(episode: FencingEpisode) -> FencingRemark:
    """Return the remark on a fencing whose reason is in the excerpt, so that no step has to fetch it."""
    if not (reason := _find_reason(episode)):
        return FencingRemark()
    advice = get_advice("FEN601", "resource-failed" if RESOURCE_FAILED.search(reason) else "was-lost")
    return FencingRemark(advice=advice, variant="reason-logged", reason=reason.removeprefix("of "))


def _find_reason(episode: FencingEpisode) -> str:
    reason: str = next((row.reason for row in episode.select_lines(PLAN_KINDS) if row.reason), "")
    return reason.removeprefix("because ").rstrip(".")


def _explain_startup(store: Store, episode: FencingEpisode) -> FencingRemark:
    """Return the remark on a node that was fenced because it was not there when its peers started."""
    target, at = episode.target, episode.began or episode.fenced
    waits = _select_near(store, "fenced.victim", episode, at, at, STONITH_TIMEOUT_S)
    waited = [event.id for event in waits if POST_JOIN in event.text and event.fields["target"] == target]
    if not waited and not is_startup_fencing(store, episode.select_lines(PLAN_KINDS)):
        return FencingRemark()
    return FencingRemark(
        ". The node had not joined since the cluster started",
        get_advice("FEN601", "found-no-peers") if at is not None and _was_cut_off(store, target, at) else "",
        tuple(waited[:1]),
        f"This is startup fencing: its peers could not know whether {target} still ran resources.",
        "not-joined",
    )


def _was_cut_off(store: Store, node: str, at: float) -> bool:
    """Return whether Corosync had been running on a node for long enough to find its peers, and was still alone."""
    runs = index_messaging_runs(store).list_running(node, at)
    has_searched = any(run.began is not None and at - run.began >= PEER_DISCOVERY_S for run in runs)
    return has_searched and get_value_at(group_intervals(store, "members")[node], at) == node


def _select_near(
    store: Store, kind: str, episode: FencingEpisode, since: float | None, until: float | None, margin_s: float
) -> list[Event]:
    """Return the messages of a kind around a time range on the nodes that logged an episode.

    In an excerpt without times, all messages that also lack a time belong to the episode.
    """
    nodes = dict.fromkeys(row.node or "" for row in episode.rows)
    if since is None or until is None:
        return [event for event in store.events(kind) if event.ts is None and (event.node or "") in nodes]
    return _index_remarks(store)[kind].between(nodes, since - margin_s, until + margin_s)


@once
def _index_remarks(store: Store) -> dict[str, TimeIndex]:
    kinds = ("fencing.dump_heard", "fenced.victim", "dlm.fence_requested")
    return {kind: TimeIndex(fill_in_node(store.events(kind), "")) for kind in kinds}


def _is_unfinished(store: Store, episode: FencingEpisode) -> bool:
    """Return whether a fencing operation had begun when the logs end.  An excerpt may lack the result."""
    if episode.successes or episode.failures or not episode.select_lines(ATTEMPT_KINDS):
        return False
    last = episode.rows[-1].ts
    return last is None or not find_coverage(store).covers(last, RESULT_COVERAGE_S, but=episode.target)


def _report_unfinished(store: Store, episode: FencingEpisode) -> Finding:
    target, at = episode.target, episode.select_lines(ATTEMPT_KINDS)[0].ts
    when, evidence = "" if at is None else f" at {clock(at)}", tuple(episode.events[:MAX_COURSE_LINES])
    if loser := find_race_loser(store, target, at):
        title = f"{loser} tried to fence {target}{when}, and was fenced by that node."
        return Finding(target, title, at=at, evidence=evidence, severity="warning", variant="lost-race")
    note = _explain_startup(store, episode)
    return Finding(
        target,
        f"{target} was being fenced{when}{note.title}, but the logs do not show the result.",
        at=at,
        evidence=(*evidence, *note.events),
        explanation=note.explanation,
        advice=note.advice or _advise_on_dlm_request(store, episode, at),
        confidence=0.7,
        variant=note.variant or "pending",
    )


def _advise_on_dlm_request(store: Store, episode: FencingEpisode, at: float | None) -> str:
    """Return the advice for a fencing operation that DLM requested and that the scheduler did not plan."""
    if at is None or episode.select_lines(PLAN_KINDS):
        return ""
    requests = _select_near(store, "dlm.fence_requested", episode, at, at, OUTPUT_DELAY_S)
    return get_advice("FEN601", "requested-by-dlm") if requests else ""


def _find_last_request(episode: FencingEpisode) -> float | None:
    """Return the time of the request that the success answers, which is the first one after the last failure."""
    done = episode.fenced
    if done is None:
        return None
    failed = max((row.ts for row in episode.failures if row.ts is not None and row.ts < done), default=None)
    asked = [row.ts for row in episode.select_lines(REQUEST_KINDS) if row.ts is not None and row.ts <= done]
    if failed is not None and (later := [ts for ts in asked if ts >= failed - OVERTAKING_S]):
        return float(min(later))
    return float(min(asked)) if asked else None


def _word_action(episode: FencingEpisode) -> str:
    if episode.is_confirmed:
        return "confirmed as fenced by an administrator"
    action = next((row.action for row in episode.rows if row.action in ("reboot", "off", "poweroff")), None)
    return f"fenced ({action})" if action else "fenced"


def _word_executor(episode: FencingEpisode) -> str:
    if episode.is_confirmed:
        return ""
    by = join_in_order(row.device for row in episode.successes if row.device)
    hand = ", on request of an administrator," if episode.manual_command else ""
    return f" by {by}{hand}" if by else hand


def _explain_request(episode: FencingEpisode, began: float | None) -> str:
    """Return who requested the fencing and why, as far as the logs show it, and how long it took."""
    done, notified = episode.fenced, episode.successes[0].ts
    delay = notified - done if done is not None and notified is not None else 0.0
    late = f"; the cluster learned of it {duration(delay)} later" if delay > NOTIFICATION_S else ""
    took = (
        f" It took {duration(done - began)} from the request{late}." if began is not None and done is not None else ""
    )
    if episode.is_confirmed:
        return "No device acted. If the node was still running, its resources may have run twice."
    if episode.manual_command:
        return f"It was requested by hand with {episode.manual_command}, not by the cluster.{took}"
    if not (reason := _find_reason(episode)):
        return ""
    return (
        f"Everything that ran on {episode.target} was down until another node took it over. "
        f"Reason given by the scheduler: {reason}.{took}"
    )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report successful fencing in the history of the last day, and unclean nodes whose fencing was under way."""
    for fact in list_history(store):
        if fact.state == "successful" and fact.action not in NOT_FENCING:
            by_hand = "stonith_admin" in fact.said
            what = f"{name_target(fact)} was fenced ({fact.action}){name_executioner(fact)}"
            if by_hand:
                finding = status_finding(
                    fact, fact.name, f"{what} on manual request", variant="by-hand", severity="info"
                )
            else:
                finding = status_finding(fact, fact.name, what)
            yield make_history_candidate(store, fact, finding)
    for fact in facts_about(store, "node", "unclean"):
        if fact.says_online and is_being_fenced(store, fact):
            what = f"{fact.name} was being fenced, and was still online"
            yield status_candidate(store, fact, status_finding(fact, fact.name, what, variant="pending"), ("FEN",))
