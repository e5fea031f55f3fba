"""Say what a line of an agent or its service means: by the service's file, else by a form that all agents use."""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from string import digits
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import WordIndex, compile_lazily
from pcmklog.parsers.cleanup.copied_lines import is_added_prefix, repair_characters
from pcmklog.parsers.software.facts import Software, Table, list_software, read_reasons
from pcmklog.parsers.user_patterns import compile_pattern

Sort = Literal["setting", "missing", "refusal", "symptom", "noise", "error"]
SORTS: Mapping[Sort, str] = {
    "setting": "a wrong setting",
    "missing": "something that is missing on the host",
    "refusal": "a refusal that protects data",
    "symptom": "only a symptom: the reason is elsewhere",
    "noise": "noise, which says nothing about a failure",
    "error": "an error of the service itself",
}
NO_UNIT = compile_lazily(r"systemd unit (\S+) not found")  # Pacemaker's library of services
NO_PROGRAM = compile_lazily(r"couldn't find command: ([^\s)]+)")  # check_binary of resource-agents
PREFIX = compile_lazily(r"(?:ocf-exit-reason:|(?:ERROR|CRIT|WARNING|INFO|DEBUG): *)*")
MAX_CHARS = 1000  # of a line that are searched


class LineMeaning(NamedTuple):
    """The `[[reason]]` entry that fits a line; `software` names its file, and is empty for a general form.

    `values` are the groups of its pattern, and `matched` is the part of the line that it covers.
    """

    entry: Table
    software: str
    values: Mapping[str, str]
    matched: str

    @property
    def means(self) -> Sort:
        """Which of the `SORTS` the line is."""
        sort: Sort = self.entry.get("means", "error")
        return sort

    @property
    def is_deciding(self) -> bool:
        """Whether the line says what was wrong."""
        return self.means not in ("symptom", "noise")

    @property
    def is_own(self) -> bool:
        """Whether the file of the service words its cause; that says more than a class of errors or a known problem."""
        return bool(self.software) and "cause" in self.entry and not self.entry.get("anywhere")


def list_meanings(software: Software, line: str, *, is_of_agent: bool = True) -> Iterator[LineMeaning]:
    """Yield the entries that fit a line, the best first; general forms are only for the lines of agents."""
    prefix = PREFIX.match(line)
    text = line[prefix.end() if prefix else 0 :][:MAX_CHARS].strip()
    for name in (*filter(None, (software.name, software.service)), *([""] if is_of_agent else [])):
        entries = read_reasons(name)
        for entry in map(entries.__getitem__, _index((*(one["pattern"] for one in entries),)).list_possible(text)):
            found = compile_pattern(entry["pattern"], re.IGNORECASE).search(text)
            if found and not ("unless" in entry and compile_pattern(entry["unless"], re.IGNORECASE).search(text)):
                groups = {key.rstrip(digits): value for key, value in found.groupdict().items() if value}
                yield LineMeaning(entry, name, groups, found[0])


class ServiceLine(NamedTuple):
    """A line of the log file of a service. `text` is the repaired line, and `message` its part after the header."""

    software: Software
    message: str
    text: str

    def find_meaning(self) -> LineMeaning | None:
        """Return the best entry of its service that fits."""
        return next(list_meanings(self.software, self.message, is_of_agent=False), None)


def read_service_line(line: str) -> ServiceLine | None:
    """Return whose log file a line is from, by the form of its header; None if no service has that form."""
    text = repair_characters(line.lstrip("> \t")[:MAX_CHARS])
    owners = (software for software in list_software() if "log_header" in software.wordings)
    for software in sorted(owners, key=lambda owner: bool(owner.service)):  # the others may only inherit it
        header = compile_pattern(software.wordings["log_header"]).search(text)
        if header and is_added_prefix(text[: header.start()]):
            return ServiceLine(software, text[header.end() :], text[header.start() :])
    return None


def list_groups(pattern: str) -> set[str]:
    """Return the values that a pattern gives; `path2` is a further group for `path`."""
    return {name.rstrip(digits) for name in re.compile(pattern).groupindex}


@cache
def _index(patterns: tuple[str, ...]) -> WordIndex:
    return WordIndex(patterns)
