"""Makes a labelled case three weeks old: `make_old(case, target, seed)`.

The case is cut in a quiet moment before its first harm.  All that came before moves back by 21 days, and the routine of
a site fills the time between.  Of the labels, only the bundle's name and the times of the outages are read.
"""

import json
import re
from collections import defaultdict
from functools import cached_property
from itertools import zip_longest
from math import inf
from pathlib import Path, PurePosixPath
from random import Random

from pcmklog.analyze import analyze
from tests.support.aging.cut import choose_cut
from tests.support.aging.files import File, read_bundles, write_files
from tests.support.aging.filling import fill_log, rotate_log
from tests.support.aging.logs import CLUSTER, HEADER, Line, match_stamp, read_logs
from tests.support.aging.routine import draw_routine
from tests.support.aging.stamps import AGE_S, REACH_S, has_padded_days, shift_text
from tests.support.aging.uptime import list_runs
from tools.score.cases import list_bundles, load_truth, parse_time

__all__ = ["Routine", "make_old"]
UNDATED = re.compile(r"/(?:etc|usr|proc|sys|lib)/(?!pacemaker/)|/sos_reports/")
ROTATED = re.compile(r"(.*/var/log/.*?)(?:\.\d+|-\d{8})(?:\.(?:gz|bz2|xz))?")
LEAST_ROTATED = 200
"""A log with fewer added lines is not rotated."""


def make_old(case: Path, target: Path, seed: int) -> Path:
    """Write and return the folder `target/bundle`.  `target/routine.json` is for `Routine`."""
    truth = load_truth(case)
    bundles, actions = list_bundles(case, truth), _read_actions(case)
    files = read_bundles(bundles)
    harm, near = _find_harm(truth, bundles)
    texts = {name: file.text for name, file in files.items() if file.text and not UNDATED.search(f"/{name}")}
    logs = read_logs(texts, int(near), [near, *(action.at for action in actions)])
    if not logs.lines:
        raise ValueError(f"{case.name} has no syslog, journal or cluster log as text, so it cannot be made old.")
    runs = list_runs(logs.lines)
    cut, is_at_rest = choose_cut(sorted(logs.lines + actions), runs, harm)
    for name, file in files.items():
        file.mtime -= AGE_S if cut - REACH_S < file.mtime < cut else 0
        if name in texts:
            file.text = shift_text(file.text, cut, logs.offsets[name], is_padded=has_padded_days(name, file.text))
    own_lines = _add_routine(files, logs, (runs, actions), seed, (cut, max(harm or cut + 20, cut), logs.lines[-1].at))
    write_files(files, target / "bundle")
    binary = sorted(name for name, file in files.items() if file.text is None and file.raw)
    told = {"seed": seed, "cut": cut, "harm": harm, "at_rest": is_at_rest, "binary": binary, "own_lines": own_lines}
    (target / "routine.json").write_text(json.dumps(told) + "\n")
    return target / "bundle"


def _read_actions(case):
    """What the lab did, without what its client saw."""
    record = load_truth(case, "record.json") if (case / "record.json").exists() else {}
    found = (re.match(r"(1\d{9}[.\d]*) (\S+) (.*)", str(action)) for action in record.get("actions", ()))
    return [Line(float(action[1]), action[2], "record", action[3]) for action in found if action]


def _find_harm(truth, bundles):
    """The time of the first harm, if there is one, and a time of the case."""
    outages = [outage["from"] for outage in truth.get("outages") or () if isinstance(outage.get("from"), int | float)]
    if outages:
        return min(outages), min(outages)
    report = analyze(bundles, jobs=1, page=False, stories=False)
    harm = min((parse_time(incident["began"]) for incident in report["incidents"] if incident["began"]), default=None)
    return harm, harm or parse_time(report["bundle"]["span"][1])


def _list_spans(runs, cut):
    """The shifted times at which a node ran.  One that ran at the cut did so for the three weeks."""
    spans = []
    for run, following in zip(runs, [*(run.first for run in runs[1:]), inf], strict=True):
        last = min(run.last, run.ended)
        last = max(last, cut) if run.first < cut < min(run.ended, following) else last
        spans.append(tuple(at - AGE_S if at < cut else at for at in (run.first + 2, last)))
    return spans


def _cut_out_pauses(spans, actions, host, cut):
    """The spans without the times in which the lab had paused the machine; it then logs nothing."""
    began, ended = (
        [line.at - AGE_S * (line.at < cut) for line in actions if (line.host, line.message) == (host, words)]
        for words in ("is paused", "is no longer paused")
    )
    for since, until in zip_longest(began, ended, fillvalue=inf):
        parts = (part for first, last in spans for part in ((first, min(last, since)), (max(first, until), last)))
        spans = [(first, last) for first, last in parts if first < last]
    return spans


def _join_rotated(files, logs):
    """Put the parts of a log that is rotated already into its current file."""
    older = defaultdict(list)
    for name in logs.offsets:
        if (found := ROTATED.fullmatch(f"/{name}")) and found[1][1:] in files and files[found[1][1:]].link is None:
            older[found[1][1:]].append(name)
    for name, parts in older.items():
        logs.offsets.setdefault(name, logs.offsets[parts[0]])
        parts.sort(key=lambda part: int(re.search(r"([.-]\d+)(?:\.[a-z]\w+)?$", part)[1].lstrip(".")), reverse=True)
        files[name].text = "".join(files.pop(part).text for part in parts) + (files[name].text or "")


def _add_routine(files, logs, history, seed, times):
    """Fill and rotate the logs; return the numbers of the case's own lines in each file that has others now."""
    cut, (runs, actions) = times[0], history
    _join_rotated(files, logs)
    hosts = {line.host for line in logs.lines if CLUSTER.match(line.program) or line.program == "systemd"}
    zone = max(set(logs.offsets.values()), key=list(logs.offsets.values()).count)
    cibs = (file.text for name, file in files.items() if file.text and re.search(r"cib|pengine/", name))
    resources = " ".join(primitive for cib in cibs for primitive in re.findall(r"<primitive [^>]*", cib))
    routine = draw_routine(seed, dict.fromkeys(hosts, zone), times, resources)
    spans = {host: _cut_out_pauses(_list_spans(runs[host], cut), actions, host, cut) for host in hosts}
    folders = defaultdict(set)
    for path in map(PurePosixPath, files):
        folders[path.parent].add(path.name)
    own_lines, is_dated = {}, Random(seed).random() < 0.5
    for name, file in list(files.items()):
        if name not in logs.offsets and not (name.endswith("/dpkg.log") and file.link is None and not file.raw):
            continue
        offset, siblings = logs.offsets.get(name, zone), folders[PurePosixPath(name).parent]
        rows = fill_log(name, file.text or "", siblings, (offset, cut), routine, spans)
        if added := sum(row.is_added for row in rows):
            is_rotated = "/var/log/" in f"/{name}" and added >= LEAST_ROTATED and not ROTATED.fullmatch(f"/{name}")
            parts = rotate_log(name, rows, offset, cut, is_dated=is_dated) if is_rotated else {name: rows}
            for part, held in parts.items():
                written = held[-1].at if held else file.mtime
                text = "".join(f"{row.text}\n" for row in held)
                files[part] = File(max(written, file.mtime) if part == name else written, text=text)
                own_lines[part] = [number for number, row in enumerate(held, 1) if not row.is_added]
    return own_lines


class Routine:
    """Tells the added lines of a bundle that `make_old` returned from the case's own."""

    def __init__(self, bundle: Path):
        told = json.loads(bundle.with_name("routine.json").read_text())
        self.bundle, self.cut, self.harm, self.is_at_rest = bundle, told["cut"], told["harm"], told["at_rest"]
        self._own_lines = {name: set(numbers) for name, numbers in told["own_lines"].items()}

    def has_line(self, file: str, line: int) -> bool:
        """Whether a cited line was added.  `file` is its path in a report, or an end of it that names one file."""
        cited = f"/{file.removeprefix(f'{self.bundle.name}/')}"
        found = [own for name, own in self._own_lines.items() if f"/{name}".endswith(cited)]
        return bool(found) and all(line not in own for own in found)

    def has_text(self, text: str) -> bool:
        """Whether a whole line, with or without its header, was added and is none of the case's own."""
        return text.strip() in self._texts

    @cached_property
    def _texts(self):
        added, own = set(), set()
        files = read_bundles([self.bundle])
        for name, numbers in self._own_lines.items():
            for number, row in enumerate((files[f"{self.bundle.name}/{name}"].text or "").split("\n"), 1):
                header = (stamp := match_stamp(row)) and HEADER.match(row, stamp.end())
                forms = (row, header["message"], header["message"].partition(": ")[2]) if header else (row,)
                (own if number in numbers else added).update(form.strip() for form in forms)
        return added - own - {""}
