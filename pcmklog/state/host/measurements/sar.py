"""Read CPU steal, I/O wait and swapping from the text reports of `sar`."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from pcmklog import words
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.collected.outputs import CommandOutput, read_outputs
from pcmklog.state.host.measurements.measurement import Measurement
from pcmklog.store import Row, Store, once

REPORT = CommandOutput(compile_lazily(r"(?:^|[/!])sar_?(?:\d{6})?(?P<day>\d\d)[^/!]*$"), b"%iowait")
TITLE = compile_lazily(r"Linux \S+ \(\S+\)\s+(?:(?P<iso>\d{4}-\d\d-\d\d)|(\d\d)/(\d\d)/(?:20)?(\d\d))\s")
ROW = compile_lazily(r"(\d\d):(\d\d):(\d\d)(?: ([AP])M)? +(.*)")
CPU_COUNT = compile_lazily(r"\((\d{1,5}) CPU\)")
NORMAL_FOR_ONE_CPU = 10.0  # per cent; the row `all` is the mean of the CPUs, in which one of many hardly shows
NUMBER = compile_lazily(r"\d{1,12}[.,]\d+")


class Metric(NamedTuple):
    """A metric of `sar`: the columns that are added up, its normal and abnormal thresholds, name and unit.

    A topic that `needs_support` is always 0 on a machine that does not count it.
    """

    columns: tuple[str, ...]
    normal_below: float
    abnormal_from: float
    name: str
    unit: str
    needs_support: bool = False


TOPICS = {
    "steal": Metric(("%steal",), 1.0, 10.0, "CPU steal", "%", needs_support=True),
    "iowait": Metric(("%iowait",), 2.0, 20.0, "I/O wait", "%"),
    "swap": Metric(("pswpin/s", "pswpout/s"), 1.0, 100.0, "swapping", "pages a second"),
}


class Sample(NamedTuple):
    """The average of a metric over an interval and over `cpus` CPUs; `cpus` is 0 if it is no share of CPU time."""

    since: float
    until: float
    value: float
    proof: Line
    cpus: int


def measure_load(store: Store, node: str, since: float, until: float) -> Iterator[Measurement]:
    """Yield the highest average of each `sar` metric; a low one only if the samples cover the whole time range."""
    for name, topic in TOPICS.items():
        every = _read_samples(store).get((node, name), ())
        samples = [one for one in every if one.since < until and one.until > since]
        # A node that goes down does not finish its last interval.
        samples = samples or [one for one in every if 0 <= since - one.until < one.until - one.since]
        if not samples or (topic.needs_support and not any(one.value for one in every)):
            continue
        worst = max(samples, key=lambda sample: sample.value)
        if worst.value >= topic.abnormal_from:
            text = f"{topic.name} averaged {worst.value:.0f} {topic.unit} {_name_interval(store, [worst])}"
            yield Measurement.abnormal(name, text, worst.since, worst.proof)
        elif all(_is_normal(one, topic) for one in samples) and _covers(samples, since, until):
            text = f"no lasting {topic.name} in the averages of sar {_name_interval(store, samples)}"
            yield Measurement.normal(name, text, worst.since, worst.proof)


def _is_normal(sample: Sample, topic: Metric) -> bool:
    return sample.value < topic.normal_below and sample.value * sample.cpus < NORMAL_FOR_ONE_CPU


def _name_interval(store: Store, samples: Sequence[Sample]) -> str:
    return f"from {words.clock(samples[0].since, store.zone)} to {words.clock(samples[-1].until, store.zone)}"


def _covers(samples: Sequence[Sample], since: float, until: float) -> bool:
    without_gap = all(later.since <= earlier.until for earlier, later in pairwise(samples))
    return without_gap and samples[0].since <= since and samples[-1].until >= until


@once
def _read_samples(store: Store) -> dict[tuple[str | None, str], list[Sample]]:
    found: dict[tuple[str | None, str], list[Sample]] = {}
    for source, lines in read_outputs(store, REPORT):
        for topic, sample in _parse_report(store, source, lines):
            found.setdefault((source.node, topic), []).append(sample)
    return {key: sorted(samples) for key, samples in found.items()}


def _parse_report(store: Store, source: Row, lines: list[str]) -> Iterator[tuple[str, Sample]]:
    """Yield the samples of a report.  A row averages the time since the row before it, or since the table's header."""
    clock = get_clock(store, source.node)
    midnight = day = previous = None
    header: list[str] = []
    is_wanted, cpus = False, 1
    for number, line in enumerate(lines, 1):
        if title := TITLE.match(line):
            timestamp = clock.find_timestamp(f"{_parse_date(title, source.path)} 00:00:00")
            midnight, header = timestamp.local_time if timestamp else None, []
        cpus = int(count[1]) if "CPU)" in line and (count := CPU_COUNT.search(line)) else cpus  # also at a restart
        is_header = number > 1 and not lines[number - 2].strip()
        if midnight is None or not (is_header or is_wanted) or (row := ROW.match(line)) is None:
            continue
        cells = row[5].split()
        if is_header and "RESTART" not in cells:
            if cells != header:  # each table goes over the whole day
                day, previous = midnight, None
            header, is_wanted = cells, any(topic.columns[0] in cells for topic in TOPICS.values())
        if day is None or len(cells) != len(header) or (header[:1] == ["CPU"] and cells[0] not in ("CPU", "all")):
            continue
        hour = int(row[1]) % 12 + 12 * (row[4] == "P") if row[4] else int(row[1])
        local_time = day + hour * 3600 + int(row[2]) * 60 + int(row[3])
        if previous is not None and local_time < previous - DAY_S / 2:
            day, local_time = day + DAY_S, local_time + DAY_S
        if previous is not None and not is_header:
            interval = clock.convert(previous), clock.convert(local_time)
            for name, value in _add_columns(dict(zip(header, cells, strict=True))):
                yield name, Sample(*interval, value, Line(source.id, number), cpus * (header[0] == "CPU"))
        previous = local_time


def _add_columns(cells: dict[str, str]) -> Iterator[tuple[str, float]]:
    for name, topic in TOPICS.items():
        if all(NUMBER.fullmatch(cells.get(column, "")) for column in topic.columns):
            yield name, sum(float(cells[column].replace(",", ".")) for column in topic.columns)


def _parse_date(title: re.Match[str], path: str) -> str:
    """Return the ISO date of a report; its month comes first, unless the day in the file's name says otherwise."""
    if title["iso"]:
        return title["iso"]
    _, month, day, year = title.groups()
    if int(month) > 12 or ((named := REPORT.path.search(path)) and named["day"] == month):
        month, day = day, month
    return f"20{year}-{month}-{day}"
