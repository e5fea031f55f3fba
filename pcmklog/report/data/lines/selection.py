"""Choose the raw lines that the HTML report embeds, all or those near the incidents, and mark the unusual ones.

All lines of the time ranges are scanned as columns (`blocks.py`); only those that fit into the budget are split
and kept.  They are returned in the order of their priority, so a view that has less room drops the last ones.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import CONTEXT_AFTER_S, CONTEXT_BEFORE_S
from pcmklog.incidents import storm
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.failures.ranking import is_foreign
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.incidents.grouping.line_answers import ALARMING
from pcmklog.incidents.incident import Incident
from pcmklog.ingest.time.message_order import LoggedLines, find_coarse_lines, find_earliest_times, place_lines
from pcmklog.model import Finding, Section
from pcmklog.report.data.lines.applications import OUTPUT_MARKS, find_application_logs
from pcmklog.report.data.lines.blocks import (
    MAX_HEADER,
    Block,
    LineMetrics,
    LineTexts,
    count_lines,
    find_blocks,
    measure_distances,
    strip_variables,
)
from pcmklog.report.data.lines.meanings import collect_meanings
from pcmklog.report.data.lines.messages import count_header_words, find_originals, group_like_messages
from pcmklog.state.host.actions.activities import SAME_ACTIVITY_S, read_activities
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.routine import Routine
from pcmklog.state.sequences.late_lines import map_earliest_times
from pcmklog.store import Store

MAX_WHOLE_LINES, MAX_WHOLE_BYTES = 400_000, 64_000_000  # more cannot be compressed to the size of a page
MAX_LINES, MAX_BYTES = 80_000, 13_000_000  # of a bundle that has more
WIDER = (4, 16, 64, 256)  # times the usual range, where such a bundle has few lines near its incidents
ALL_TIME = [[0.0, 1e11]]
MAX_LINE_BYTES = 1 << 14  # more than a page shows: a secret has to be whole when it is hidden
MAX_SCANNED = 1_200_000  # lines that are looked at
MAX_SCANNED_DETAIL = 60_000  # the same for the detail logs of the cluster's daemons, which have no foreign lines
EXAMPLES = 20  # lines of each shape that are preferred to merely near ones
MARKED = 3  # lines of one shape and node that are marked
RARE_BEFORE_S = 60.0  # before the begin of an incident
PLAIN, RARE, TROUBLE, ACTIVITY = range(4)
QUIET_LEVELS = ("info", "debug", "trace")

PROGRAM = compile_lazily(r" ([^\s\[:]++)(?:\[\d+\]|: )")

Place = tuple[str, int]


class SelectedLines(NamedTuple):
    """The selected log lines as columns; similar lines share an example that has their program and level.

    `kinds` has for each line the position of its example.
    """

    texts: list[str]
    nodes: list[str]
    kinds: np.ndarray
    examples: list[LogLine]
    headers: list[int]  # the words before the message of each example


def collect_raw_lines(
    store: Store,
    incidents: Sequence[Incident],
    findings: Sequence[Finding],
    cited: Sequence[Place],
    *,
    application_lines: bool = True,
) -> Section | None:
    """Return the key `raw_lines`; None if no line has a time.

    `ranges` are in milliseconds since 1970, like `at`; they have `total` lines, and about `not_scanned` more.  Every
    line that is nearer to a finding than `complete_ms` is there; that is None if none is left out.  `cited` lines
    come first.  Without `application_lines` those of applications neither count nor are kept, unless they are cited.
    If it `is_whole`, the range is the whole time.  For `header`, `like` and `original`, see `messages.py`.
    """
    moments = _find_moments(store, incidents, findings)
    is_whole = count_lines(store, ALL_TIME) <= MAX_WHOLE_LINES
    ranges = ALL_TIME if is_whole else _choose_ranges(store, moments)
    unwanted = () if application_lines else find_application_logs(store) - {path for path, _ in cited}
    blocks = [one for one in find_blocks(store, ranges) if one.path not in unwanted]
    blocks, skipped = (blocks, []) if is_whole else _limit_scan(blocks, moments)
    scans = [block.scan(np.array(ranges), moments) for block in blocks]
    if not application_lines:
        scans = [_drop_applications(block, scan, cited) for block, scan in zip(blocks, scans, strict=True)]
    if not any(len(scan.index) for scan in scans):
        return None
    owner = np.repeat(np.arange(len(blocks), dtype=np.int32), [len(scan.index) for scan in scans])
    is_activity = _find_places(blocks, scans, _list_activities(store, incidents))
    is_cited = _find_places(blocks, scans, cited)
    lines = LineMetrics(*map(np.concatenate, zip(*scans, strict=True)))
    del scans
    # Like logins within seconds of each other are one activity, but each has its line.
    is_near = measure_distances(lines.ts, lines.ts, np.sort(lines.ts[is_activity])) <= SAME_ACTIVITY_S
    is_activity[is_near] = np.isin(lines.shape[is_near], lines.shape[is_activity])
    chosen = _choose(lines, is_cited | is_activity, _choose_budget(incidents, is_whole=is_whole))
    left_out = np.concatenate([np.delete(lines.distance, chosen), _measure_blocks(skipped, moments)])
    shapes, counts = np.unique(lines.shape, return_counts=True)
    total, lines, owner = len(owner), LineMetrics(*(column[chosen] for column in lines)), owner[chosen]
    kept = _read(blocks, owner, lines)
    begins = [one.began for one in incidents if one.began is not None]
    marks = _mark_unusual(lines.ts, kept, counts[np.searchsorted(shapes, lines.shape)].tolist(), begins)
    paths, offsets = [block.path for block in blocks], np.array([block.first_line for block in blocks])
    if is_whole:
        ranges = [[float(lines.ts.min()), float(lines.ts.max())]]
    raw = {
        "is_whole": is_whole,
        "ranges": [[round(since * 1000), round(until * 1000)] for since, until in ranges],
        "total": total,
        "not_scanned": sum(block.lines for block in skipped),
        "complete_ms": int(left_out.min() * 1000) if len(left_out) else None,
        "distance_ms": (lines.distance * 1000).astype(np.int64).tolist(),
        "line": (offsets[owner] + lines.index).tolist(),
        **_encode_shared("file", paths, owner),
        **_encode_column("node", kept.nodes),
        **_encode_shared("daemon", [line.program for line in kept.examples], kept.kinds),
        **_encode_shared("level", [line.level for line in kept.examples], kept.kinds),
        "mark": np.where(is_activity[chosen], ACTIVITY, marks).tolist(),
        "texts": kept.texts,
    }
    logged = LoggedLines(np.array(raw["file"]), np.array(raw["line"]), lines.ts)
    known = [map_earliest_times(store).get(path, {}) for path in raw["files"]]
    raw |= _place_messages(logged, kept, find_earliest_times(logged, known))
    return raw | _describe_messages(store, raw, kept, np.array([block.is_detail for block in blocks])[owner])


def _choose_budget(incidents: Sequence[Incident], *, is_whole: bool) -> tuple[int, int]:
    """Return how many lines and bytes may be embedded."""
    if storm.is_storm(incident.findings for incident in incidents):
        return storm.PAGE_LINES, storm.PAGE_BYTES
    return (MAX_WHOLE_LINES, MAX_WHOLE_BYTES) if is_whole else (MAX_LINES, MAX_BYTES)


def _place_messages(lines: LoggedLines, kept: SelectedLines, earliest: np.ndarray) -> Section:
    """Return the columns on time and order.

    `turn` is the position of a line among those of its millisecond, and `coarse` is 1 if only its second is known.
    """
    is_coarse = find_coarse_lines(lines, kept.texts)
    originals = find_originals(kept.texts, np.array(kept.headers)[kept.kinds].tolist(), kept.nodes, lines, is_coarse)
    placed = place_lines(lines, is_coarse, originals, earliest)
    last_millisecond = np.floor(placed.ts) + 0.999  # rounding must not carry a line into the next second
    at = np.rint(np.minimum(placed.ts, last_millisecond) * 1000).astype(np.int64)
    turns = np.empty(len(at), np.int64)
    turns[placed.order] = _count_earlier(at[placed.order])
    return {
        "at": at.tolist(),
        "turn": turns.tolist(),
        "coarse": placed.is_coarse.astype(int).tolist(),
        "original": originals.tolist(),
    }


def _describe_messages(store: Store, raw: Section, kept: SelectedLines, is_detail: np.ndarray) -> Section:
    """Return the columns on the messages; `routine` are debug lines, and quiet ones of the cluster's detail logs."""
    headers = np.array(kept.headers)[kept.kinds].tolist()
    is_quiet = np.array([*map(_is_quiet, kept.examples)])[kept.kinds]
    is_debug = np.array([line.level in ("debug", "trace") for line in kept.examples])[kept.kinds]
    is_alarming = np.array([line.level in ALARMING for line in kept.examples])[kept.kinds]
    marks = np.array(raw["mark"])
    rows = np.flatnonzero(is_alarming | (marks == TROUBLE)).tolist()
    troubled = {row: "".join(kept.texts[row].split(None, headers[row])[-1:]) for row in rows}
    return {
        "header": headers,
        "like": group_like_messages((line.program, line.message) for line in kept.examples)[kept.kinds].tolist(),
        "routine": ((is_detail | is_debug) & is_quiet & (marks == PLAIN)).astype(int).tolist(),
        **collect_meanings(store, raw, troubled),
    }


def _is_quiet(line: LogLine) -> bool:
    """Return whether a line has a low level, and is nothing that an agent printed."""
    return line.level in QUIET_LEVELS and not any(mark in line.message for mark in OUTPUT_MARKS)


def _find_moments(store: Store, incidents: Sequence[Incident], findings: Sequence[Finding]) -> np.ndarray:
    """Return the times of the incidents' findings in order; without any, the end of the logs."""
    times = {finding.id: finding.at for finding in findings}
    moments = {at for one in incidents for name in one.findings if (at := times.get(name)) is not None}
    ends = sorted(row.last_ts for row in store.sources if row.last_ts is not None)
    return np.array(sorted(moments) or ends[-1:])


def _choose_ranges(store: Store, moments: np.ndarray) -> list[list[float]]:
    """Return time ranges around the moments, as wide as is worth scanning."""
    ranges = _merge_ranges(moments, 1)
    for factor in WIDER:
        wider = _merge_ranges(moments, factor)
        if count_lines(store, wider) > 2 * MAX_LINES:
            break
        ranges = wider
    return ranges


def _drop_applications(block: Block, scan: LineMetrics, cited: Sequence[Place]) -> LineMetrics:
    if not len(scan.index):
        return scan
    is_kept = _find_places([block], [scan], cited) | ~block.find_applications(scan.index)
    return LineMetrics(*(column[is_kept] for column in scan))


def _merge_ranges(moments: np.ndarray, factor: int) -> list[list[float]]:
    ranges: list[list[float]] = []
    for moment in moments.tolist():
        since, until = moment - factor * CONTEXT_BEFORE_S, moment + factor * CONTEXT_AFTER_S
        if ranges and since <= ranges[-1][1]:
            ranges[-1][1] = until
        else:
            ranges.append([since, until])
    return ranges


def _limit_scan(blocks: Sequence[Block], moments: np.ndarray) -> tuple[list[Block], list[Block]]:
    """Return the blocks that are scanned and those that are skipped: the files take turns, each with its nearest."""
    middles = np.array([(block.since + block.until) / 2 for block in blocks])
    order = np.lexsort((measure_distances(middles, middles, moments), _measure_blocks(blocks, moments)))
    turns = _count_earlier(np.array([blocks[number].path for number in order]))
    scanned: Counter[bool] = Counter()
    wanted = set()
    for number in order[np.argsort(turns, kind="stable")].tolist():
        is_detail = blocks[number].is_detail
        if scanned[is_detail] < (MAX_SCANNED_DETAIL if is_detail else MAX_SCANNED):
            scanned[is_detail] += blocks[number].lines
            wanted.add(number)
    skipped = [block for number, block in enumerate(blocks) if number not in wanted]
    return [blocks[number] for number in sorted(wanted)], skipped


def _measure_blocks(blocks: Sequence[Block], moments: np.ndarray) -> np.ndarray:
    """Return for each block how near to a moment its lines can be."""
    return measure_distances(np.array([one.since for one in blocks]), np.array([one.until for one in blocks]), moments)


def _list_activities(store: Store, incidents: Sequence[Incident]) -> Iterator[Place]:
    """Yield the lines of logins, commands and package changes around the begin of each incident."""
    sources = {row.id: row for row in store.sources}
    for incident in incidents[:MAX_DETAILED]:
        if incident.began is not None:
            until = min(incident.ended or incident.began, incident.began + CONTEXT_AFTER_S)
            for one in read_activities(store, incident.began - RARE_BEFORE_S, until):
                if one.kind in ("login", "command", "package"):
                    source = sources[one.proof.source]
                    yield source.path, source.first_line + one.proof.line - 1


def _find_places(blocks: Sequence[Block], scans: Sequence[LineMetrics], places: Iterable[Place]) -> np.ndarray:
    """Return for each scanned line whether it is at one of the places."""
    numbers = defaultdict(list)
    for path, line in places:
        numbers[path].append(line)
    pairs = zip(blocks, scans, strict=True)
    return np.concatenate([np.isin(scan.index + block.first_line, numbers[block.path]) for block, scan in pairs])


def _choose(lines: LineMetrics, is_cited: np.ndarray, budget: tuple[int, int]) -> np.ndarray:
    """Return the positions of the lines that fit, the most wanted first.

    Up to half of the budget goes to the nearest examples of each shape, for which the programs take turns: one that
    floods its log cannot crowd out the others, even if no two of its lines are alike.  The nearest lines get the rest.
    """
    nearest = np.argsort(lines.distance, kind="stable")
    repeats = _count_earlier(lines.shape[nearest])
    is_example = repeats < EXAMPLES
    order = np.argsort(repeats[is_example], kind="stable")
    examples = nearest[is_example][order]
    examples = examples[np.argsort(_count_earlier(lines.program[examples]), kind="stable")]
    cited, uncited_examples = np.flatnonzero(is_cited), examples[~is_cited[examples]]
    candidates = np.concatenate([cited, uncited_examples])
    preferred = _fit(lines, candidates, MAX_LINES // 2, MAX_BYTES // 2)
    is_preferred = np.zeros(len(nearest), bool)
    is_preferred[preferred] = True
    others = nearest[~is_preferred[nearest]]
    wanted = np.concatenate([preferred, others])
    return _fit(lines, wanted, *budget)


def _fit(lines: LineMetrics, wanted: np.ndarray, count: int, size: int) -> np.ndarray:
    """Return as many of the wanted lines as a budget of lines and bytes holds."""
    wanted = wanted[:count]
    sizes = np.minimum(lines.size[wanted], MAX_LINE_BYTES)
    fits = np.cumsum(sizes) <= size
    return np.asarray(wanted[fits])


def _count_earlier(keys: np.ndarray) -> np.ndarray:
    """Return for each key how many equal ones stand before it.

    >>> _count_earlier(np.array([7, 3, 7, 7, 3])).tolist()
    [0, 0, 1, 2, 1]
    """
    order = np.argsort(keys, kind="stable")
    counts = np.empty(len(keys), np.int32)
    counts[order] = np.arange(len(keys)) - np.searchsorted(keys[order], keys[order])
    return counts


def _read(blocks: Sequence[Block], owner: np.ndarray, lines: LineMetrics) -> SelectedLines:
    """Read the chosen lines, block by block; times that the scan only estimated are corrected in `lines`."""
    texts, nodes, kinds = np.empty(len(owner), object), np.empty(len(owner), object), np.empty(len(owner), np.int32)
    examples = _Examples()
    order = np.lexsort((lines.index, owner))
    for rows in np.split(order, np.flatnonzero(np.diff(owner[order])) + 1):
        found = blocks[owner[rows[0]]].read(lines.index[rows], lines.ts[rows])
        nodes[rows], lines.ts[rows] = found.nodes, found.ts
        kinds[rows] = examples.assign(found, lines.index[rows].tolist(), lines.shape[rows].tolist())
        texts[rows] = [text[:MAX_LINE_BYTES] for text in found.texts]
    return SelectedLines(
        texts.tolist(), [node or "" for node in nodes.tolist()], kinds, examples.lines, examples.headers
    )


class _Examples:
    """Splits one line of each shape and program: the shape does not tell db1 from db2."""

    def __init__(self) -> None:
        self.lines: list[LogLine] = []
        self.headers: list[int] = []
        self._positions: dict[tuple[int, str | None], int] = {}
        self._latest: dict[int, tuple[str, int, int]] = {}  # by shape: the program's tag, its offset, and the example

    def assign(self, found: LineTexts, indices: Sequence[int], shapes: Sequence[int]) -> list[int]:
        """Return for each line the position of its example."""
        positions = []
        for index, shape, text in zip(indices, shapes, found.texts, strict=True):
            tag, offset, position = self._latest.get(shape, ("", 0, 0))
            if not (tag and text.startswith(tag, offset)):
                program = PROGRAM.search(text, 0, MAX_HEADER)
                position = self._positions.setdefault((shape, program[1] if program else None), len(self.lines))
                if position == len(self.lines):
                    self.lines.append(found.split(index))
                    self.headers.append(count_header_words(text, self.lines[-1].message))
                if program:
                    self._latest[shape] = text[program.start() : program.end(1) + 1], program.start(), position
            positions.append(position)
        return positions


def _mark_unusual(ts: np.ndarray, kept: SelectedLines, counts: Sequence[int], begins: Sequence[float]) -> list[int]:
    """Return for each line whether it reports TROUBLE, is RARE shortly before an incident, or is PLAIN.

    Only lines of other programs are marked: the catalogue and the rules read those of the cluster.  `counts` are how
    often the shape of each line occurs, left-out lines included.
    """
    marks, seconds = [PLAIN] * len(ts), np.floor(ts).tolist()
    is_before = measure_distances(ts - 1, ts + RARE_BEFORE_S, np.array(sorted(begins))) == 0
    for example, rows in _group_foreign_messages(kept):
        is_trouble = reports_trouble(example)
        by_node = defaultdict(list)
        for row in rows:
            by_node[kept.nodes[row]].append(row)
        if is_trouble or not Routine().is_common(max(counts[row] for row in rows), len(by_node)).is_yes:
            for own in by_node.values():
                last = sorted({seconds[row] for row in own})[:MARKED][-1]  # several files may have the same line
                for row in own:
                    if seconds[row] <= last and (is_trouble or is_before[row]):
                        marks[row] = TROUBLE if is_trouble else RARE
    return marks


def _group_foreign_messages(kept: SelectedLines) -> Iterable[tuple[LogLine, list[int]]]:
    """Return each message of another program, whatever its header and numbers, with the rows that have it."""
    foreign = [kind for kind, line in enumerate(kept.examples) if line.message and is_foreign(line)]
    by_kind = defaultdict(list)
    for row in np.flatnonzero(np.isin(kept.kinds, foreign)).tolist():
        by_kind[kept.kinds.item(row)].append(row)
    groups: dict[tuple[str, bytes], tuple[LogLine, list[int]]] = {}
    for kind, rows in by_kind.items():
        line = kept.examples[kind]
        message = line.program, strip_variables(line.message.encode(errors="replace"))
        groups.setdefault(message, (line, []))[1].extend(rows)
    return groups.values()


def _encode_column(name: str, values: Sequence[str]) -> Section:
    """Return the distinct values under the plural of the name, and under the name the position of each row's value."""
    positions = {value: number for number, value in enumerate(dict.fromkeys(values))}
    return {f"{name}s": [*positions], name: [*map(positions.__getitem__, values)]}


def _encode_shared(name: str, values: Sequence[str], positions: np.ndarray) -> Section:
    """The same for a column whose rows are given as positions in `values`."""
    used = [*dict.fromkeys(positions.tolist())]
    encoded, codes = _encode_column(name, [values[position] for position in used]), np.zeros(len(values), int)
    codes[used] = encoded[name]
    return encoded | {name: codes[positions].tolist()}
