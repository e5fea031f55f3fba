"""Collect the advice of `analyze`, `check` and `why` on a bundle, with the CIB that it is about."""

import re
from collections.abc import Iterator
from contextlib import closing, suppress
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.analyze import build_report, why
from pcmklog.model import PcmklogError
from pcmklog.pipeline import examine
from pcmklog.query.checks import check_clusters
from pcmklog.query.transitions.scores import read_input_xml
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.rules.advice.table import Command, load_commands
from pcmklog.state.placement.history import find_input
from pcmklog.words import PLACEHOLDER
from tests.support.paths import SAMPLES
from tools.score.cases import TRUTH_FILE, list_bundles, load_truth

Bundle = tuple[Path, ...]
COMMAND_LINE = re.compile(r"(?m)^\s*`([^`\n]+)`$")
CLUSTER_TOOL = re.compile(r"(?:^|\| |^CIB_file=\S+ )(?:pcs|crm|crm_\w+|cibadmin|attrd_updater|stonith_admin) ")
QUERY = re.compile(r"crm_(mon|verify) |\S+ (--query|--list)|crm_node -[ln]$|crm configure show$")
"""The tests of known problems, which are not in the table of commands."""
NO_ADVICE = {"rules", "summary"}
"""The pages of all rules, and a text that repeats the first step."""


class PrintedCommand(NamedTuple):
    """A command as the reader gets it, with its entry in the table of commands and the values of its placeholders."""

    line: str
    entry: Command | None
    values: dict[str, str]


class Answers(NamedTuple):
    """The JSON of each command, and the newest CIB with its time; `cib` is empty if there is not exactly one."""

    by_command: dict[str, Any]
    cib: str = ""
    at: float | None = None


def list_samples() -> list[Bundle]:
    """Return the shipped bundles; not the samples of formats, or what earlier releases stored."""
    patterns = ("*/*.tar.*", "excerpts/*", "listings/*/cib.xml", "rules/*/*/", "trials/*/trial*.tar.*")
    return [(path,) for pattern in patterns for path in sorted(SAMPLES.glob(pattern))] + list_labelled(SAMPLES / "lab")


def list_labelled(folder: Path) -> list[Bundle]:
    """Return the bundles of the labelled cases below a folder."""
    return [(*list_bundles(file.parent, load_truth(file.parent)),) for file in sorted(folder.rglob(TRUTH_FILE))]


def ask_commands(bundle: Bundle) -> Answers:
    """Return what the three commands answer, from one analysis."""
    done = examine(bundle, jobs=1)
    with closing(done.store) as store:
        by_command: dict[str, Any] = {"analyze": build_report(done, secrets=True, page=False, stories=False)}
        if done.parts or (used := find_input(store)) is None:
            return Answers(by_command)
        with suppress(PcmklogError):  # both refuse a CIB that is incomplete
            by_command["check"] = check_clusters(done)
        with suppress(PcmklogError):
            by_command["why"] = ask_bundle(store, done.findings, None, None)
            if bundle[0].suffix == ".xml":  # a lone CIB is answered without an analysis
                by_command["why, of the file"] = why(bundle, secrets=True)
        return Answers(by_command, read_input_xml(store, used.source), used.ts)


def list_advice(value: Any) -> Iterator[tuple[str, ...]]:
    """Yield the steps of each advice in a JSON answer.  All keys are searched, so that a new one is not missed."""
    if isinstance(value, dict):
        for key in sorted(value.keys() - NO_ADVICE, key=str):
            yield from list_advice(value[key])
    elif isinstance(value, str):
        if COMMAND_LINE.search(value):
            yield (*filter(None, re.split(r"(?m)^\d+\. ", value)),)
    elif isinstance(value, list | tuple):
        if all(isinstance(step, str) for step in value):
            yield (*value,)
        else:
            for item in value:
                yield from list_advice(item)


def list_changes(step: str) -> Iterator[PrintedCommand]:
    """Yield the commands of a step that use a tool of the cluster, and do more than read."""
    for line in filter(CLUSTER_TOOL.search, COMMAND_LINE.findall(step)):
        matches = ((entry, found) for pattern, entry in _compile_spellings() if (found := pattern.fullmatch(line)))
        entry, found = next(matches, (None, None))
        if entry is None or found is None:
            if not QUERY.match(line):
                yield PrintedCommand(line, None, {})
        elif entry.default.effect != "reads":
            yield PrintedCommand(line, entry, {key.replace("_", " "): text for key, text in found.groupdict().items()})


@cache
def _compile_spellings() -> list[tuple[re.Pattern[str], Command]]:
    """Return a pattern for each line in the table of commands, those with the most literal text first."""
    entries = load_commands().values()
    lines = [(run, entry) for entry in entries for spelling in (entry.default, *entry.variants) for run in spelling.run]
    lines.sort(key=lambda line: -len(PLACEHOLDER.sub("", line[0])))
    return [(_compile_line(run), entry) for run, entry in lines if CLUSTER_TOOL.search(run)]


def _compile_line(run: str) -> re.Pattern[str]:
    first, *rest = PLACEHOLDER.split(run)
    pattern = re.escape(first)
    for name, text in zip(rest[::2], rest[1::2], strict=True):
        group = f"(?P<{name.replace(' ', '_')}>.+?)"
        pattern += (".+?" if group in pattern else group) + re.escape(text)
    return re.compile(pattern)
