"""The list "new": rare lines of any program, regular lines that stopped, and the last lines of a lost node."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import lru_cache
from math import inf

from pcmklog.common.times import require_time
from pcmklog.common.windows import SAME_ATTEMPT_S
from pcmklog.incidents.comparisons.busy_times import BOOT_CHATTER_S, find_occasion
from pcmklog.incidents.comparisons.candidates import Candidate, Candidates, shape_of
from pcmklog.incidents.comparisons.changes.needs import Relations, rate_relations
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import LastLine, Lead, NewLine, Relation, StoppedLine, rank_leads
from pcmklog.incidents.comparisons.objects import load_lead_pattern
from pcmklog.incidents.comparisons.rarity import ON_PEERS
from pcmklog.incidents.failures.line_ties import AGENT, is_of_cluster, load_vocabulary
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS, reports_trouble
from pcmklog.parsers.software.facts import clear_with_user_software
from pcmklog.state.host.actions.packages import HISTORY
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.state.resources.complaints import is_noise
from pcmklog.store import Store

# Points, and what is left of them.
BASE, NEAR, TROUBLE, REASON, ONLY_A_SUMMARY, STOPPED, LAST_LINE = 1.0, 3.0, 2.0, 1.0, -1.5, 1.5, 5.0
NEW_AT_STARTUP, COINCIDENCE, OF_BYSTANDER = 2.0, 3.0, 0.6
OF_CLUSTER, NAMED_BY_CLUSTER, WITHOUT_TROUBLE, AT_START_OR_STOP, OF_SYSTEMD = 0.8, 0.5, 0.75, 0.5, 0.6
LEAST, SYMPTOM = 2.5, 3.5  # the second is the least for a rare line that proves a finding
MAX_COMPANIONS = 2
MAX_COMPARED = 50  # leads of one second; a flood would cost its square
MIN_SHARED = 12  # characters; a shorter message, such as "failed", stands in other lines too
MAX_ERRORS, LEAST_OF_ERROR = 5, 6.0  # whose words tie the other lists
MIN_REGULAR, MISSED_INTERVALS = 10, 5
STOPPED_WITHIN_S = 3600.0  # before a failure, in which the end of a regular message is a lead
CACHED_LINES = 1 << 14  # incidents that follow each other share most of their candidates
BOOT_MARKS = ("-- Boot ", "-- Reboot ")  # journalctl prints them between boots, without a time
LAST_LINES = 3
LAST_LINES_SEARCH_S = 900.0  # before a node left, in which its last lines are searched for


def list_new(store: Store, focus: Focus, relations: Relations, candidates: Candidates) -> list[Lead]:
    """Return the list, the best first."""
    possible = (found for found in candidates.list_all() if found.rarity.value and _may_be_new(found.line))
    rated = (_rate(store, focus, relations, found) for found in possible)
    leads = _join_bursts(_keep_best_of_shapes(filter(None, rated)))
    return rank_leads(
        [*leads, *_list_stopped(store, focus, relations, candidates), *_list_last_lines(store, focus)], LEAST
    )


def list_errors(leads: Sequence[Lead]) -> list[str]:
    """Return the messages of the best lines that report trouble."""
    lines = (lead.subject for lead in leads if lead.score >= LEAST_OF_ERROR and isinstance(lead.subject, NewLine))
    return [new.line.message for new in lines if new.is_trouble][:MAX_ERRORS]


@lru_cache(CACHED_LINES)
def _may_be_new(line: LogLine) -> bool:
    """Return whether a line says something, and is not of those that the findings or the list "changed" tell."""
    if not line.message or is_noise(line.message) or HISTORY.search(line.file) or line.message.startswith(BOOT_MARKS):
        return False
    if load_lead_pattern("logs_changes").fullmatch(line.program):
        return False
    if load_lead_pattern("runs_module").search(line.message):
        return False
    if is_of_cluster(line):
        return not load_lead_pattern("bookkeeping").search(line.message)
    return not is_kind(line.program, "bystanders") or reports_trouble(line) or line.program.startswith("systemd")


def _rate(store: Store, focus: Focus, relations: Relations, candidate: Candidate) -> Lead | None:
    """Return the lead of a line; None if it scores too little."""
    line, rarity, continued = candidate
    whole = line._replace(message=" ".join(part.message for part in (line, *continued))) if continued else line
    is_trouble = reports_trouble(whole) or (line.level == "warning" and is_of_cluster(line))
    found = _find_relations(relations, whole)
    occasion = find_occasion(store, line.node, line.ts)
    nearness = focus.rate_nearness(line.ts, line.node)
    points = BASE + NEAR * nearness + NEW_AT_STARTUP * (occasion == "later startup")
    points += COINCIDENCE * rarity.certainty * nearness**4 * (not is_of_cluster(line))  # the cluster only reacts
    points += rate_relations(found) * (NAMED_BY_CLUSTER if is_of_cluster(line) else 1)
    if is_trouble:
        points += _rate_trouble(line.message, whole.message, line.level)
    else:
        points *= WITHOUT_TROUBLE * (OF_SYSTEMD if line.program.startswith("systemd") and not found else 1)
    if occasion not in (None, "later startup") and not (is_trouble and _is_in_failure(focus, line)):
        points *= AT_START_OR_STOP
    is_widespread = rarity.peers and focus.was_well((rarity.first or line.ts) + BOOT_CHATTER_S)
    if not found and (is_widespread or is_kind(line.program, "bystanders")) and not line.program.startswith("systemd"):
        points *= OF_BYSTANDER
    points *= rarity.value * (OF_CLUSTER if is_of_cluster(line) else 1)
    if rarity.value >= ON_PEERS and _is_symptom(focus, relations, line):
        points = max(points, SYMPTOM)
    if points < LEAST:
        return None
    lead = Lead(NewLine(line, is_trouble), points, line.ts, line.node, line.proof, relations=found, sort=line.program)
    lead = lead._replace(times=rarity.times, first=rarity.first, other_nodes=rarity.peers, is_routine=rarity.is_routine)
    return lead._replace(lines=tuple(part.proof for part in continued))


def _is_symptom(focus: Focus, relations: Relations, line: LogLine) -> bool:
    if focus.absences and line.ts >= focus.onset and load_lead_pattern("symptoms").search(line.message):
        return True
    return any(line.message in symptom for symptom in relations.symptoms)


@clear_with_user_software
@lru_cache(CACHED_LINES)
def _rate_trouble(first_line: str, record: str, level: str) -> float:
    has_reason = level in ERROR_LEVELS or classify_reason(record) is not None
    return TROUBLE + REASON * has_reason + ONLY_A_SUMMARY * bool(load_vocabulary("summary").search(first_line))


def _is_in_failure(focus: Focus, line: LogLine) -> bool:
    return any(moment.node == line.node and moment.began - 1 <= line.ts <= moment.at + 1 for moment in focus.moments)


def _find_relations(relations: Relations, line: LogLine) -> tuple[Relation, ...]:
    """Return the relations of a line; that the cluster's daemons speak of their own topics says nothing."""
    if is_of_cluster(line):
        return tuple(relation for relation in relations.find(line.message) if relation.kind != "topic")
    agent = AGENT.fullmatch(line.program)
    return relations.find(f"{(agent['resource'] or agent['owner']) if agent else line.program} {line.message}")


def _keep_best_of_shapes(leads: Iterable[Lead]) -> list[Lead]:
    best: dict[int, Lead] = {}
    for lead in sorted(leads, key=lambda lead: (-round(lead.score, 1), lead.at)):
        best.setdefault(shape_of(_get_line(lead).message), lead)
    return [*best.values()]


def _join_bursts(leads: Sequence[Lead]) -> list[Lead]:
    """Put the lesser lines of a program's burst below its best one, and drop what repeats a line in other words."""
    joined: list[Lead] = []
    by_second: dict[tuple[str | None, int], list[int]] = {}
    for lead in leads:
        line, second = _get_line(lead), int(require_time(lead.at))
        near = (by_second.get((lead.node, at), []) for at in range(second - 2, second + 3))
        places = [place for own in near for place in own[-MAX_COMPARED:]]
        if _is_repeated(line.message, [_get_line(joined[place]).message for place in places]):
            continue
        same = (place for place in sorted(places) if _is_same_burst(joined[place], line))
        if (place := next(same, None)) is not None:
            best = joined[place]
            joined[place] = best._replace(lines=(*best.lines, line.proof, *lead.lines))
        else:
            by_second.setdefault((lead.node, second), []).append(len(joined))
            joined.append(lead)
    return joined


def _is_repeated(message: str, others: Collection[str]) -> bool:
    return any(
        min(len(message), len(other)) >= MIN_SHARED and (message in other or other in message) for other in others
    )


def _is_same_burst(lead: Lead, line: LogLine) -> bool:
    first = _get_line(lead)
    return (
        first.program == line.program and abs(first.ts - line.ts) <= SAME_ATTEMPT_S and len(lead.lines) < MAX_COMPANIONS
    )


def _get_line(lead: Lead) -> LogLine:
    assert isinstance(lead.subject, NewLine)
    return lead.subject.line


def _list_stopped(store: Store, focus: Focus, relations: Relations, candidates: Candidates) -> Iterator[Lead]:
    """Yield the shapes that came regularly until shortly before the harm, unless all lines of their node ended."""
    ends: dict[str | None, float] = {}
    for history in candidates.histories.all:
        ends[history.node] = max(history.last_ts, ends.get(history.node, -inf))
    for history in candidates.histories.all:
        last, pause = history.last_ts, MISSED_INTERVALS * history.interval
        is_regular = history.total >= MIN_REGULAR and history.interval >= 1 and history.node is not None
        is_near = focus.onset - max(STOPPED_WITHIN_S, pause) <= last <= focus.onset - history.interval
        if not (is_regular and is_near and last + pause < ends[history.node]) or find_occasion(
            store, history.node, last
        ):
            continue
        if line := candidates.read_line(history.late_line, last, history.node):
            found = _find_relations(relations, line)
            points = STOPPED + NEAR * focus.rate_nearness(last, history.node) + rate_relations(found)
            lead = Lead(StoppedLine(line, history.interval), points, last, history.node, line.proof, (), found)
            yield lead._replace(sort=line.program, times=history.total, first=history.first_ts)


def _list_last_lines(store: Store, focus: Focus) -> Iterator[Lead]:
    for absence in {absence.node: absence for absence in reversed(focus.absences)}.values():
        ends = (absence.booted and absence.booted - 2, absence.fenced, absence.lost, absence.left)
        boots = (boot.began - 2 for boot in list_boot_spans(store, absence.node) if boot.is_exact)
        until = next(filter(None, ends))
        until = min((ts for ts in boots if absence.left - 2 <= ts < until), default=until)
        lines = read_lines(store, absence.node, absence.left - LAST_LINES_SEARCH_S, until, limit=LAST_LINES)
        logged = (line for line in lines if not line.message.startswith(BOOT_MARKS))
        if own := [line for line in logged if line.node and not line.continues][-LAST_LINES:]:
            last, before = own[-1], tuple(line.proof for line in own[:-1])
            yield Lead(LastLine(last), LAST_LINE, last.ts, last.node, last.proof, before)
