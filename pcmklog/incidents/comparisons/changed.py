"""The list "changed": the changes that `incidents/comparisons/changes/` gathers and ranks."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.common.windows import CIB_COMMAND_S, DAY_S
from pcmklog.incidents.comparisons.candidates import Candidates, shape_of
from pcmklog.incidents.comparisons.changes.background import list_background
from pcmklog.incidents.comparisons.changes.candidates import Candidate, Record, list_later_candidates
from pcmklog.incidents.comparisons.changes.criteria import Criteria, make_linker
from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.changes.ranking import (
    MAX_REPEATS,
    Rated,
    conclude_change,
    list_linked_changes,
    rank_all_changes,
)
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import FileWritten, Lead, RelationKind, UnitsChanged
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.commands.logged import FOLDER
from pcmklog.state.host.logs.routine import Routine
from pcmklog.store import Store

BASE_SCORE = 2.5  # is added to the points of a change, so that its score is comparable to those of the other lists
RARE_JOB_INTERVAL_S = 6 * 3600.0  # between the runs of a job that does not meet a fault by chance


def list_changed(store: Store, focus: Focus, relations: Relations, lines: Candidates, criteria: Criteria) -> list[Lead]:
    """Return the list, the best first.  It begins with the changes that are linked to the failure itself."""
    linked = list_linked_changes(criteria.candidates, make_linker(store, criteria.links), criteria.scope)
    candidates = _gather_candidates(store, focus, relations, criteria)
    wide_linker = make_linker(store, [*criteria.links, *relations.list_links(_choose_relation_kinds(focus))])
    acts = {one.change.act for one in linked}
    others = [one for one in rank_all_changes(candidates, wide_linker, criteria.scope) if one.change.act not in acts]
    view = _View(relations, lines, candidates)
    leads = [*(view.make_lead(one) for one in linked), *view.select_leads(others)]
    return [*_keep_scores_in_order(leads)]


def _choose_relation_kinds(focus: Focus) -> tuple[RelationKind, ...]:
    """What a service needs is no link to the loss of its node."""
    is_about_node = bool(focus.findings) and not focus.resources
    return ("error", "failed", "topic") if is_about_node else ("error", "failed", "needed", "topic")


def _gather_candidates(store: Store, focus: Focus, relations: Relations, criteria: Criteria) -> list[Candidate]:
    """Return the changes up to the end of the focus.  A change of the CIB stands for the command that made it."""
    later = list_later_candidates(store, criteria.scope.at, focus.until)
    usual = [one for one in (*criteria.candidates, *later) if not isinstance(one.record, Change)]
    background = list_background(store, focus, relations, usual)
    updates = (one.record for one in background if isinstance(one.record, Change))
    typed = {(update.node, FOLDER.sub("", update.command), update.ts // CIB_COMMAND_S) for update in updates}

    def has_update(record: Record) -> bool:
        if not isinstance(record, Activity):
            return False
        return any((record.node, record.subject, record.ts // CIB_COMMAND_S + step) in typed for step in (0, 1))

    distinct = {(one.change.proof, one.change.act): one for one in (*usual, *background) if not has_update(one.record)}
    return [*distinct.values()]


class _View:
    """Turns ranked changes into leads, and leaves out routine that has nothing to do with the failure."""

    def __init__(self, relations: Relations, lines: Candidates, candidates: Iterable[Candidate]) -> None:
        self._relations, self._lines = relations, lines
        self._by_act: dict[object, list[float | None]] = {}
        self._by_shape: dict[int, list[Candidate]] = {}
        for candidate in candidates:
            self._by_act.setdefault((candidate.change.act, candidate.change.node), []).append(candidate.change.at)
            if isinstance(candidate.record, Activity | HostChange):
                self._by_shape.setdefault(shape_of(_get_text(candidate.record)), []).append(candidate)
        self._routine_shapes = {shape for shape, alike in self._by_shape.items() if _recurs(alike)}

    def select_leads(self, ranked: Iterable[Rated]) -> Iterator[Lead]:
        """Yield the leads in their order.  Of a command that recurs with other numbers, only the best is kept."""
        seen: set[int] = set()
        for rated in ranked:
            is_common = rated.candidate.needs_link and isinstance(rated.candidate.record, UnitsChanged | JobRun)
            shape = self._find_routine_shape(rated.candidate.record)
            if (is_common and not rated.change.is_linked) or shape in seen:
                continue
            if shape is not None:
                seen.add(shape)
            lead = self.make_lead(rated)
            if not lead.is_routine or any(relation.kind in ("error", "failed") for relation in lead.relations):
                yield lead

    def make_lead(self, rated: Rated) -> Lead:
        """Return a change with its relations, and with how often it occurred."""
        change, record = rated.change, rated.candidate.record
        times = self._by_act.get((change.act, change.node), [change.at])
        shape = self._find_routine_shape(record)
        if shape is not None:
            times = [one.change.at for one in self._by_shape[shape] if one.change.node == change.node]
        lead = Lead(
            record,
            BASE_SCORE + rated.points,
            change.at,
            change.node,
            change.proof,
            lines=tuple(line.proof for line in record.commands) if isinstance(record, UnitsChanged) else (),
            relations=self._relations.find(_get_text(record)),
            times=len(times),
            first=min(filter(None, times), default=None),
            other_nodes=change.other_nodes,
            is_routine=shape is not None,
            change=conclude_change(rated),
        )
        is_host_event = isinstance(record, Activity) and record.kind not in ("command", "package")
        if change.at is None or not (is_host_event or isinstance(record, UnitsChanged | JobRun)):
            return lead
        rarity = self._lines.rate_line(change.proof, change.at, change.node)
        is_left_stopped = isinstance(record, UnitsChanged) and record.action == "left stopped"
        if (
            not rarity.is_routine
            or is_left_stopped
            or (isinstance(record, JobRun) and rarity.interval >= RARE_JOB_INTERVAL_S)
        ):
            return lead
        return lead._replace(is_routine=True, times=rarity.times, first=rarity.first)

    def _find_routine_shape(self, record: Record) -> int | None:
        if isinstance(record, Activity | HostChange) and (shape := shape_of(_get_text(record))) in self._routine_shapes:
            return shape
        return None


def _recurs(alike: Sequence[Candidate]) -> bool:
    days = {one.change.at // DAY_S for one in alike if one.change.at is not None}
    return Routine().is_daily(len(days)).is_yes or max(Counter(one.change.node for one in alike).values()) > MAX_REPEATS


def _get_text(record: Record) -> str:
    """Return the text in which the names of a failure are looked for."""
    match record:
        case Activity():
            return record.subject if record.kind in ("command", "package") else record.text
        case HostChange():
            task = " ".join((record.action, *record.targets, record.detail))
            return f"login {record.user} {record.origin}" if record.is_session else record.command or task
        case Change():
            return " ".join((record.command, *record.owners, *record.list_terms()))
        case UnitsChanged():
            return " ".join((record.action, *record.names, *(line.text for line in record.commands)))
        case FileWritten():
            return record.path
        case JobRun():
            return record.name


def _keep_scores_in_order(leads: Iterable[Lead]) -> Iterator[Lead]:
    """Yield the leads with scores that never rise, although a change after the failure may have many points."""
    ceiling = inf
    for lead in leads:
        ceiling = min(ceiling, lead.score)
        yield lead._replace(score=ceiling)
