"""Draw mixtures of log lines in all supported formats, and check that none of them raises an exception.

A mixture resembles an excerpt that somebody has copied together from several logs. Its lines come from the samples of
the formats, the rules and the services. A seed determines the whole mixture, so a failure can be repeated.

    python -m tests.properties.mixtures --minutes 20 --seed 1000    # try one seed after another
    python -m tests.properties.mixtures --seed 1234 --keep DIR      # repeat one seed, and keep its files
"""

import argparse
import logging
import os
import random
import re
import sys
import time
import tomllib
import traceback
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from datetime import UTC, datetime, timedelta
from functools import cache, partial
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from pcmklog import analyze, report
from pcmklog.database import internal_errors
from pcmklog.model import Given, PcmklogError
from pcmklog.parsers.headers import formats
from pcmklog.privacy.standins import StandIns
from pcmklog.query import timeline
from pcmklog.query.timeline import rawlines
from pcmklog.timeline import Wanted
from tests.support.duckdb_pool import reuse_instances
from tests.support.formats import logs
from tests.support.paths import ROOT, RULE_SAMPLES
from tests.support.reports import render_details

PACKAGE = ROOT / "pcmklog"
FILE_TIME = datetime(2027, 1, 4, tzinfo=UTC).timestamp()
"""The modification time of all files, because the year of a line without one depends on it."""
FILE_NAMES = ("excerpt.txt", "messages", "corosync.log", "node1/pacemaker.log", "node2/messages")
STARTS = (
    datetime(2026, 11, 2, 10, 15, tzinfo=UTC),
    datetime(2025, 9, 15, 7, 2, tzinfo=UTC),
    datetime(2025, 12, 31, 23, 59, 55, tzinfo=UTC),
    datetime(2024, 2, 29, 12, 0, tzinfo=UTC),
    datetime(2026, 10, 25, 2, 59, 55, tzinfo=UTC),
    datetime(1970, 1, 1, 0, 0, 5, tzinfo=UTC),
)
STAMPS_WITHOUT_YEAR = ("%b %d %H:%M:%S", "%b %d %H:%M:%S.%f")
STAMPS_WITH_YEAR = ("%Y-%m-%dT%H:%M:%S+00:00", "%Y-%m-%dT%H:%M:%S.%f+02:00", "%Y-%m-%d %H:%M:%S")
SERVICE_HEADERS = ("", "%Y-%m-%d %H:%M:%S.100 UTC [4211] ", "%Y/%m/%d %H:%M:%S ", "%b %d %H:%M:%S web1 app[77]: ")


class Mixture(NamedTuple):
    """The files of a bundle, by their path, and the options of its analysis."""

    files: dict[str, bytes]
    year: int | None = None
    redacts: bool = False


class Failure(NamedTuple):
    """An exception; `place` is its type and the innermost line of the package, which identify the fault."""

    place: str
    trace: str


def match_header(line: bytes) -> tuple[str, re.Match[bytes]] | None:
    """Return the name of the first format that matches a line, and the match."""
    for form in formats():
        if header := form.HEADER.match(line):
            return form.NAME, header
    return None


@cache
def list_lines_by_format() -> dict[str, list[bytes]]:
    """Return the lines in the samples of the formats that have a header, by the name of their format."""
    lines = defaultdict(list)
    for path in logs():
        for line in path.read_bytes().splitlines():
            if matched := match_header(line):
                lines[matched[0]].append(line)
    return dict(lines)


@cache
def _list_fault_logs() -> list[Path]:
    paths = RULE_SAMPLES.glob("*/bad*/**/*")
    return sorted(path for path in paths if path.is_file() and path.suffix in ("", ".log", ".txt"))


@cache
def _list_service_messages() -> list[bytes]:
    messages = []
    for path in sorted((PACKAGE / "parsers/software/services").glob("*.toml")):
        for entries in tomllib.loads(path.read_text("utf-8")).values():
            if isinstance(entries, list):
                messages += [entry["sample"] for entry in entries if isinstance(entry, dict) and "sample" in entry]
    return [message.encode() for message in messages]


def _draw_adjacent_lines(draw: random.Random, path: Path) -> list[bytes]:
    lines = path.read_bytes().splitlines()
    length = draw.choice((1, 2, 3, 8, 30, 100))
    first = draw.randint(0, max(len(lines) - length, 0))
    return lines[first : first + length]


def _draw_format_lines(draw: random.Random) -> list[bytes]:
    lines = draw.choice([*list_lines_by_format().values()])
    return draw.choices(lines, k=draw.randint(1, 3))


def _draw_format_sample(draw: random.Random) -> list[bytes]:
    """Draw from any sample of a format, which includes exports and damaged copies."""
    return _draw_adjacent_lines(draw, draw.choice(logs()))


def _draw_fault_lines(draw: random.Random) -> list[bytes]:
    """Draw from the sample of a rule, so that the mixture has findings to report."""
    return _draw_adjacent_lines(draw, draw.choice(_list_fault_logs()))


def _draw_service_lines(draw: random.Random) -> list[bytes]:
    header = draw.choice(STARTS).strftime(draw.choice(SERVICE_HEADERS)).encode()
    return [header + draw.choice(_list_service_messages())]


def _replace_fields(line: bytes, texts: dict[str, bytes]) -> bytes:
    """Replace fields of the line's header; an empty text removes the field and the space after it."""
    if not (matched := match_header(line)):
        return line
    header = matched[1]
    present = [field for field in texts if header.groupdict().get(field)]
    for field in sorted(present, key=header.start, reverse=True):
        start, end = header.span(field)
        rest = line[end:] if texts[field] else line[end:].removeprefix(b" ")
        line = line[:start] + texts[field] + rest
    return line


def _vary_headers(draw: random.Random, lines: list[bytes], start: datetime) -> list[bytes]:
    """Keep, remove or replace the host and the timestamp, in the same way in all these lines."""
    host = draw.choice((None, None, b"", b"node1"))
    stamp = draw.choice((None, None, "", draw.choice(STAMPS_WITHOUT_YEAR), draw.choice(STAMPS_WITH_YEAR)))
    step = timedelta(seconds=draw.choice((0, 1, 1, 40, 7200)))
    varied = []
    for number, line in enumerate(lines):
        texts = {}
        if host is not None:
            texts["host"] = host
        if stamp is not None:
            texts["ts"] = (start + number * step).strftime(stamp).encode()
        varied.append(_replace_fields(line, texts))
    return varied


def _draw_text(draw: random.Random, start: datetime) -> bytes:
    sources = (_draw_format_lines, _draw_format_sample, _draw_fault_lines, _draw_service_lines)
    lines = []
    for source in draw.choices(sources, weights=(4, 2, 4, 1), k=draw.randint(2, 4)):
        part_start = start if draw.random() < 0.8 else draw.choice(STARTS)
        lines += _vary_headers(draw, source(draw), part_start)
    if draw.random() < 0.15:
        draw.shuffle(lines)
    newline = b"\r\n" if draw.random() < 0.1 else b"\n"
    return newline.join(lines) + draw.choice((newline, b""))


def draw_mixture(seed: int) -> Mixture:
    """Return the mixture that a seed determines."""
    draw = random.Random(seed)
    start = draw.choice(STARTS)
    names = draw.sample(FILE_NAMES, 2) if draw.random() < 0.25 else FILE_NAMES[:1]
    files = {name: _draw_text(draw, start) for name in names}
    return Mixture(files, year=draw.choice((None, None, None, 2025)), redacts=draw.random() < 0.15)


def write_mixture(mixture: Mixture, directory: Path) -> None:
    """Write the files of a mixture into a directory."""
    for name, content in mixture.files.items():
        path = directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        os.utime(path, (FILE_TIME, FILE_TIME))


def _describe_failure(error: BaseException) -> Failure:
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if Path(frame.filename).is_relative_to(ROOT)]
    place = f"{type(error).__name__} at {Path(frames[-1].filename).relative_to(ROOT)}:{frames[-1].lineno}"
    return Failure(place, "".join(traceback.format_exception(error)))


class _ContainedErrors(logging.Handler):
    """Collects the exceptions after which the analysis continues."""

    def __init__(self, failures: list[Failure]) -> None:
        super().__init__()
        self._failures = failures

    def emit(self, record: logging.LogRecord) -> None:
        if record.exc_info and record.exc_info[1]:
            self._failures.append(_describe_failure(record.exc_info[1]))


@contextmanager
def _collect_failures(failures: list[Failure]) -> Iterator[None]:
    """Record the exceptions of a block, including contained ones. A refusal of the input is not a failure."""
    logger, handler = internal_errors.logger, _ContainedErrors(failures)
    level = logger.level
    logger.setLevel(logging.DEBUG)
    logger.addHandler(handler)
    try:
        yield
    except PcmklogError:
        pass
    except Exception as error:  # noqa: BLE001 - any exception is the result
        failures.append(_describe_failure(error))
    finally:
        logger.removeHandler(handler)
        logger.setLevel(level)


def _list_views(done: analyze.Examined, mixture: Mixture) -> list[Callable[[], object]]:
    """Build the report, and return a function for each view of the analysis."""
    built = analyze.build_report(done, redact=StandIns() if mixture.redacts else None)
    everything = Wanted()

    def render_timeline() -> str:
        events = timeline.build_timeline(done.store, done.bundle.name, done.findings, everything, done.incidents)
        return timeline.render(events, "text")

    def render_lines() -> list[str]:
        return [*rawlines.render(rawlines.select_lines(done.store, done.findings, everything, done.incidents))]

    return [
        *(partial(report.render, built, name) for name in report.RENDERERS),
        partial(render_details, built),
        render_timeline,
        render_lines,
        partial(analyze.collect_evidence, done, {}, summary=False),
    ]


def try_mixture(mixture: Mixture, directory: Path) -> tuple[bool, list[Failure]]:
    """Analyse a mixture and render its views; return whether it was accepted as a bundle, and the failures."""
    write_mixture(mixture, directory)
    failures: list[Failure] = []
    is_accepted = False
    with _collect_failures(failures):
        done = analyze.examine([directory], jobs=1, given=Given(year=mixture.year))
        is_accepted = True
        with closing(done.store):
            for view in _list_views(done, mixture):
                with _collect_failures(failures):
                    view()
    return is_accepted, failures


def main() -> int:
    """Try seeds until the time is over, and print each failing seed and the first traceback of each fault."""
    parser = argparse.ArgumentParser(prog="python -m tests.properties.mixtures", description=__doc__.splitlines()[0])
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--minutes", type=float, default=0, help="how long to continue with the following seeds")
    parser.add_argument("--keep", type=Path, help="write the files to a directory per seed below this one")
    options = parser.parse_args()
    end = time.monotonic() + options.minutes * 60
    seeds_by_fault = defaultdict(list)
    accepted = 0
    with reuse_instances():
        for seed in count(options.seed):
            with TemporaryDirectory() as temporary:
                directory = (options.keep or Path(temporary)) / str(seed)
                is_accepted, failures = try_mixture(draw_mixture(seed), directory)
            accepted += is_accepted
            for place, trace in dict(failures).items():
                print(f"Seed {seed}: {place}", flush=True)
                if place not in seeds_by_fault:
                    print(trace, flush=True)
                seeds_by_fault[place].append(seed)
            if time.monotonic() >= end:
                break
    print(f"Mixtures: {seed - options.seed + 1}; accepted: {accepted}; distinct faults: {len(seeds_by_fault)}")
    for place, seeds in seeds_by_fault.items():
        print(f"{place}: seeds {' '.join(map(str, seeds))}")
    return 1 if seeds_by_fault else 0


if __name__ == "__main__":
    sys.exit(main())
