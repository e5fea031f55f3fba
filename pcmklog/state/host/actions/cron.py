"""Put the lines of cron, anacron and run-parts together into runs.

    CRON[938]: pam_unix(cron:session): session opened for user root(uid=0) by root(uid=0)
    CRON[940]: (root) CMD (/usr/bin/report)
    CROND[938]: (root) CMDEND (/usr/bin/report)
    CRON[938]: pam_unix(cron:session): session closed for user root
    anacron[30728]: Job `cron.daily' started
    run-parts(/etc/cron.daily)[351]: finished logrotate
    run-parts[351]: (/etc/cron.daily) finished logrotate

The command is logged by a child of the process that has the session.

Source: src/do_command.c and anacron/runjob.c of cronie, run-parts of crontabs.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.state.host.actions.job_run import JobKind, JobRun
from pcmklog.state.host.logs.search import Hit

MARKS = (b") CMD", b") END (", b"(cron:session)", b"(crond:session)", b"anacron[", b"run-parts")
PROGRAM = r"(?i:crond?)(?:\[(?P<pid>\d{1,9})\])?: +"
PATTERNS = {
    "cron": compile_lazily(
        PROGRAM + r"\((?P<user>[^\s)]+)\) (?:(?P<begins>CMD)|CMDEND|END) \((?:\[\d+\] )? *(?P<name>.*?)\)?$"
    ),
    "session": compile_lazily(
        PROGRAM + r"pam_unix\(crond?:session\): session (?:(?P<begins>opened)|closed) for user (?P<user>[^\s(]+)"
    ),
    "anacron": compile_lazily(
        r"anacron\[(?P<pid>\d{1,9})\]: Job [`'](?P<name>[^']+)' (?:(?P<begins>started)|terminated)"
    ),
    "script": compile_lazily(
        r"run-parts(?:\[\d+\]: )?\((?P<folder>/[^\s)]*)\)?(?:\[\d+\]?)?:? "
        r"(?:(?P<begins>starting)|finished) (?P<name>\S+)$"
    ),
}
MAX_OVERLAPPING = 16  # runs of one job


class _Step(NamedTuple):
    """The begin or end of a job or session; `topic` is a key of `PATTERNS`."""

    topic: str
    begins: bool
    name: str
    user: str
    pid: int
    hit: Hit


Span = tuple[_Step, float | None]
"""A begin, and the time of its end."""


def parse_cron_runs(node: str, hits: Iterable[Hit]) -> list[JobRun]:
    """Return the runs that the lines of one node show; they may come from several files, and more than once."""
    steps = sorted(filter(None, map(_parse_step, hits)), key=lambda step: (step.hit.ts, step.hit.proof))
    spans = _pair_steps(_drop_copies(steps))
    runs = [_make_run(node, span) for span in spans if span[0].topic in ("anacron", "script")]
    for group in _group_simultaneous(span for span in spans if span[0].topic in ("cron", "session")):
        runs += _end_with_sessions(node, group)
    return runs


@lru_cache(1 << 12)  # the ranges of neighbouring incidents overlap
def _parse_step(hit: Hit) -> _Step | None:
    for topic, pattern in PATTERNS.items():
        if found := pattern.search(hit.text):
            parts = found.groupdict("")
            name = f"{parts['folder']}/{parts['name']}" if "folder" in parts else parts.get("name", "").strip()
            return _Step(topic, bool(parts["begins"]), name, parts.get("user", ""), int(parts.get("pid") or 0), hit)
    return None


def _drop_copies(steps: Iterable[_Step]) -> Iterator[_Step]:
    seen: dict[tuple[object, ...], Hit] = {}
    for step in steps:
        earlier = seen.get(step[:-1])
        if earlier is None or earlier.proof.source == step.hit.proof.source or step.hit.ts - earlier.ts > COPY_DELAY_S:
            seen[step[:-1]] = step.hit
            yield step


def _pair_steps(steps: Iterable[_Step]) -> list[Span]:
    """Give each end to the open begin of that name and user with the nearest process id."""
    spans: list[Span] = []
    running: dict[tuple[object, ...], list[int]] = defaultdict(list)
    for step in steps:
        places = running[step.topic, step.name, step.user, step.pid if step.topic == "session" else 0]
        if step.begins:
            places[:] = [*places[-MAX_OVERLAPPING:], len(spans)]
            spans.append((step, None))
        elif places:
            place = min(reversed(places), key=lambda place: abs(spans[place][0].pid - step.pid))
            places.remove(place)
            spans[place] = spans[place][0], step.hit.ts
    return spans


def _group_simultaneous(spans: Iterable[Span]) -> list[list[Span]]:
    """Group the jobs and sessions of one user that began together."""
    groups: list[list[Span]] = []
    last: dict[str, list[Span]] = {}
    for span in spans:
        step = span[0]
        if step.user not in last or step.hit.ts - last[step.user][-1][0].hit.ts > COPY_DELAY_S:
            groups.append([])
            last[step.user] = groups[-1]
        last[step.user].append(span)
    return groups


def _end_with_sessions(node: str, group: Sequence[Span]) -> Iterator[JobRun]:
    """Yield the jobs of a group; one without an end takes that of the oldest session that may be its parent."""
    parents: list[float | None] = []
    is_certain = True
    for span in sorted(group, key=lambda span: (span[0].pid, span[0].topic != "session")):
        if span[0].topic == "session":
            is_certain = is_certain or not parents
            parents.append(span[1])
            is_certain = is_certain and _are_close(parents[0], span[1])
            continue
        run, end = _make_run(node, span), parents.pop(0) if parents else None
        if run.ended is None and end is not None:
            run = run._replace(ended=max(end, run.began), is_end_certain=is_certain)
        yield run


def _are_close(one: float | None, other: float | None) -> bool:
    return one == other if one is None or other is None else abs(one - other) <= COPY_DELAY_S


def _make_run(node: str, span: Span) -> JobRun:
    step, ended = span
    kind: JobKind = "anacron" if step.topic == "anacron" else "cron"
    return JobRun(node, kind, step.name, step.user, step.hit.ts, ended, step.hit.proof)
