"""The catalogue: what a cause is called, what undoes it, and how to prevent it.  Its entries are the TOML files here.

`text` words a cause, and `because` does so for a headline.  It explains an error of one of its `reasons` (see
failures/reasons.toml), an error with the pattern `error`, or a finding with one of the codes `harms`.  `step` and
`test` are steps of advice (see rules/advice/render.py), and `prevent` is a sentence without commands.  Who names the
entry gives the values of its placeholders.  With `restores = false`, what is down can come back without the step.
With `is_check`, the step only tells suspects apart.  With `in_headline`, the cause is named there even if no outage is.
With `is_link`, a deeper cause takes its place in the headline.  An entry has all keys of the one that it `extends`.
With `needs_no_step`, the cause was a single act or has been corrected, so the general advice of the rule is left out.
With `is_circumstance`, the cause is told beside the findings and quotations of an incident, and replaces none.

A post-mortem also has the `mechanism`, a sentence on how the cause leads to the failure, the `explanation`, which is
the general rule, and the `event`, a row of the timeline.  The entry of a claim that has a class has its cause
`sentence` in place of `text`.  In all of these texts, backticks mark names.

`<if peer>` stands for the entry's `if.peer` if that value is not empty, and `<case how>` for `case.how.VALUE`.
Otherwise they stand for `else.peer` and `else.how`, or for nothing.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import Finding
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.advice.render import REFERENCE, parse_reference
from pcmklog.rules.engine.cause_entry import CauseEntry
from pcmklog.rules.engine.user_causes import USER_CAUSES
from pcmklog.words import fill_placeholders

LIKE = ("reasons", "error", "unless_reasons", "breaks", "below")
PHRASE_MAPS = ("grounds", "parts", "mechanisms", "suspicions", "unit-settings")
"""The tables that are not entries, but map names to phrases."""
NO_ENTRY = CauseEntry()
Wording = Literal["text", "because", "fact", "brief", "so", "sentence", "mechanism", "explanation", "event"]
FENCE_DEVICE = "fence device"
"""What a remedy is about if it lets a failed fencing succeed."""


@dataclass(frozen=True)
class Remedy:
    """A step of advice as a template, with the `values` of its placeholders.

    A later remedy `about` the same resource or node replaces an earlier one.  `failure` is the finding whose cause it
    removes.  One that `restores` has to be done before what is down can come back.
    """

    about: str
    step: str
    values: Mapping[str, str] = field(default_factory=dict)
    prevention: str = ""
    failure: Finding | None = None
    restores: bool = True
    is_proven: bool = True  # else it only tells candidates apart
    is_specific: bool = True  # else the advice of the failure's rule may say more
    needs_no_step: bool = False  # only a recovery can be left to do
    is_addition: bool = False  # it does not take the place of the advice of the rule
    follows: str = ""  # what another remedy is about that has to be done first
    entries: tuple[str, ...] = ()  # of the catalogue, from which its step is made
    lapse: Finding | None = None  # the state that it ends, where that is no failure
    look: str = ""  # the command that shows whether a boot has made it needless
    instead_of: tuple[str, ...] = ()  # commands of other remedies that it makes needless
    signs: tuple[str, ...] = ()  # of the damage, beside those of the failure; see rules/advice/damages.toml

    @property
    def commands(self) -> set[str]:
        """The entries of the table of commands that its step refers to."""
        return {parse_reference(line).name for line in REFERENCE.findall(self.step)}


def make_remedy(entry: str, about: str | Finding, values: Mapping[str, str] | None = None) -> Remedy:
    """Return an entry of the table as the remedy for a node, a resource, or the failure of a finding."""
    table, failure = USER_CAUSES.get(entry) or load_catalogue()[entry], about if isinstance(about, Finding) else None
    return Remedy(
        about=about if isinstance(about, str) else name_subject(about),
        step=table.step,
        values={name: text.replace("`", "'") for name, text in (values or {}).items()},  # backticks mark our commands
        prevention=table.prevent,
        entries=(entry,),
        instead_of=tuple(table.instead_of),
        failure=failure,
        restores=table.restores,
        needs_no_step=table.needs_no_step,
        is_proven=not table.is_check,
    )


def name_subject(finding: Finding) -> str:
    """Return the resource, or else the node, that a finding is about."""
    return finding.resources[0] if finding.resources else finding.node or ""


def get_step(entry: str) -> str:
    """Return the template of a step."""
    return load_catalogue()[entry].step


def fill_entry(entry: str, key: Wording, values: Mapping[str, str]) -> str:
    """Return a text of an entry with its values, as plain text; empty if it has none."""
    return fill_placeholders(expand_entry(entry, key, values).replace("`", ""), values)


def expand_entry(entry: str, key: Wording, values: Mapping[str, str]) -> str:
    """Return a text of an entry with its conditions decided.  It still has its placeholders and backticks."""
    table = get_entry(entry)

    def decide(placeholder: str) -> str | None:
        keyword, _, name = placeholder.partition(" ")
        if keyword not in ("if", "case") or not name:
            return None
        wording = table.else_.get(name, "")
        if value := values.get(name):
            wording = table.if_[name] if keyword == "if" else table.case[name].get(value, wording)
        return fill_placeholders(wording, decide)

    return fill_placeholders(getattr(table, key), decide)


def is_named_after(path: str, program: str) -> bool:
    """Return whether a file has the name of a program.

    >>> is_named_after("/etc/corosync/corosync.conf", "Corosync"), is_named_after("/etc/hosts", "Corosync")
    (True, False)
    """
    return path.startswith("/") and path.rpartition("/")[2].partition(".")[0].lower() == program.lower()


def fill_phrase(phrases: str, key: str, values: Mapping[str, str]) -> str:
    """Return a phrase from one of the `PHRASE_MAPS` with its values; empty if there is none for the key.

    That a program needs the file that is named after it goes without saying, so that phrase is empty too.
    """
    if (phrases, key) == ("parts", "file") and is_named_after(values.get("it", ""), values.get("user", "")):
        return ""
    return fill_placeholders(_load_tables().phrases[phrases].get(key, ""), values)


def explains(entry: CauseEntry, error: str) -> bool:
    """Return whether an error is of a kind that the cause of an entry leads to."""
    if (reason := classify_reason(error)) and reason.name in entry.reasons:
        return True
    has_wording = bool(entry.error and compile_pattern(entry.error, re.IGNORECASE).search(error))
    return has_wording and not contradicts(entry, error)


def contradicts(entry: CauseEntry, error: str) -> bool:
    """Return whether an error is one that the cause cannot lead to: by `unless_reasons` or `unless_error`."""
    if entry.unless_error and re.search(entry.unless_error, error):
        return True
    reason = classify_reason(error) if entry.unless_reasons else None
    return reason is not None and reason.name in entry.unless_reasons


def is_known_edit(text: str, error: str) -> bool:
    """Return whether an edit with this old or new text is known to give an error."""
    edits = (entry for entry in load_catalogue().values() if entry.edited)
    return any(re.search(entry.edited, text) and explains(entry, error) for entry in edits)


def get_entry(name: str) -> CauseEntry:
    """Return an entry, which is empty if there is none."""
    return USER_CAUSES.get(name) or load_catalogue().get(name, NO_ENTRY)


def list_patterned() -> dict[str, CauseEntry]:
    """Return the entries that recognise their suspects themselves, the user's first."""
    own = {name: entry for name, entry in load_catalogue().items() if entry.pattern or entry.check}
    return USER_CAUSES | {name: entry for name, entry in own.items() if name not in USER_CAUSES}


@cache
def load_derived() -> frozenset[str]:
    """Return the names of the causes that are derived from the state, and not read from their line."""
    return frozenset(packaged.table(__name__, "derived.toml"))


def load_catalogue() -> dict[str, CauseEntry]:
    """Return the entries of all tables by their names."""
    return _load_tables().entries


class _Tables(NamedTuple):
    entries: dict[str, CauseEntry]
    phrases: dict[str, Mapping[str, str]]


@cache
def _load_tables() -> _Tables:
    names = sorted(file.name for file in files(__name__).iterdir() if file.name.endswith(".toml"))
    written: dict[str, dict[str, Any]] = {}
    tables = _Tables({}, {})
    for file in names:
        for name, entry in packaged.table(__name__, file).items():
            if name in PHRASE_MAPS:
                tables.phrases[name] = entry
            else:
                written[name] = entry
                tables.entries[name] = read_record(CauseEntry, entry, f"catalogue/{file}, [{name}]")
    for name, entry in tables.entries.items():
        if entry.extends or entry.like:
            alike = {key: value for key, value in written.get(entry.like, {}).items() if key in LIKE}
            written[name] = written.get(entry.extends, {}) | alike | written[name]
            tables.entries[name] = read_record(CauseEntry, written[name], f"catalogue, [{name}]")
    return tables
