"""Find the files, settings, packages and passwords that were changed between a good start and a failure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import WorkedUntilChange
from pcmklog.incidents.diagnosis.catalogue import Remedy, make_remedy
from pcmklog.incidents.diagnosis.citations import WORD, cite_activity, read_typed_commands
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.suspects.reach import OLD_FILE, PACKAGE_SUFFIX
from pcmklog.incidents.diagnosis.undo.edits import advise_revert, read_shown_substitution
from pcmklog.incidents.failures.footprints import Need, list_absolute_paths, load_footprints
from pcmklog.incidents.failures.history import Breakdown, is_in_any
from pcmklog.incidents.failures.reasons import list_named_things
from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.host.activities import Activity, read_effects
from pcmklog.state.host.commands.effects import Effect, is_on, is_within
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.substitutions import parse_substitution
from pcmklog.store import Store

ACCOUNT = compile_lazily(r"""(?i)\b(?:user|role|for)[ =:]+['"]?(?!user\b)([\w.-]+)""")
TOKEN = compile_lazily(r"[\w./-]+")
MIN_TOKEN_CHARS = 4
COPIED_FROM = compile_lazily(r"\b(?:cp|mv|install) (?:[^/;&|]* )?(/[\w./-]+)/[\w.-]+ /")
OF_PAIRS = (None, "key mismatch")
"""The classes of errors about one file that the change of another beside it may lead to."""
CONFIGURATION_FILE = compile_lazily(r"\.(?:conf|cnf|cfg|ini|ya?ml|toml|properties)$")


class Edit(NamedTuple):
    """A change on a node; `reload` is the command that made a running service read it.

    `word` is what it wrote and the error repeats, and `file` where a setting is stored.  `neighbour` is the
    unchanged file in the same folder that the error names instead.
    """

    kind: Literal["file", "setting", "package", "password"]
    target: str
    activity: Activity
    is_named: bool
    has_worked_there: bool
    reload: Activity | None = None
    effect: Effect | None = None
    word: str = ""
    file: str = ""
    neighbour: str = ""


def list_host_changes(store: Store, breakdown: Breakdown, needs: Sequence[Need]) -> list[Edit]:
    """Return the last change of each file, package and account that is needed, the newest first."""
    node = breakdown.finding.node
    between = (one for one in read_effects(store) if breakdown.worked < one.ts <= breakdown.failed)
    effects = [one for one in between if is_on(one, node)]
    found = {
        one.target: one for one in (*_list_edits(store, breakdown, needs, effects), *_list_passwords(store, breakdown))
    }
    found |= {one.target: one for one in _list_settings(store, breakdown, needs)}
    packages = {one.name for one in needs if one.part == "package"}
    upgrades = (one for one in effects if one.kind == "installed" and one.activity.kind == "package")
    own = [one for one in upgrades if PACKAGE_SUFFIX.sub("", one.target) in packages]
    if own:  # the packages of one program are one change
        one = min(own, key=lambda one: len(one.target))
        has_worked = node in breakdown.good_nodes
        found[one.target] = Edit("package", one.target, one.activity, is_named=False, has_worked_there=has_worked)
    if len(found) == 1:
        found = {target: _tie_to_neighbour(breakdown, one) for target, one in found.items()}
    return sorted(found.values(), key=lambda one: -one.activity.ts)


def _tie_to_neighbour(breakdown: Breakdown, change: Edit) -> Edit:
    """Return the only change as named, if the error is about another file in the same folder."""
    folder = posixpath.dirname(change.target)
    if change.kind != "file" or change.is_named or folder == "/etc":
        return change
    errors = breakdown.errors[:1] if breakdown.has_spoken and breakdown.reason in OF_PAIRS else ()
    path = next((one for one in list_absolute_paths(errors) if posixpath.dirname(one) == folder), "")
    return change._replace(is_named=bool(path), neighbour=path)


def _list_edits(store: Store, breakdown: Breakdown, needs: Sequence[Need], effects: Sequence[Effect]) -> Iterator[Edit]:
    """Yield the edits of its configuration; a running service notices one only when it is reloaded."""
    finding = breakdown.finding
    places = [one.name for one in needs if one.part in ("parameter", "file") or one.name.startswith("/etc/")]
    for one in (one for one in effects if one.kind == "written" and not OLD_FILE.search(one.target)):
        word = select_repeated_word(_extract_written_text(one), breakdown.errors[0]) if breakdown.has_spoken else ""
        is_needed = one.target in places or one.target.startswith("/etc/")
        is_needed |= bool(word and CONFIGURATION_FILE.search(one.target))
        if not (is_needed and any(is_within(one.target, place) for place in places)):
            continue
        reload = _find_reload(store, breakdown, needs, one.ts)
        is_named = bool(word) or _is_edit_named(one, breakdown.errors)
        is_other_file = breakdown.reason == "syntax" and bool(list_absolute_paths(breakdown.errors[:1]))
        if is_named or (not is_other_file and (reload or finding.operation != "monitor")):
            yield Edit(
                "file", one.target, one.activity, is_named, finding.node in breakdown.good_nodes, reload, one, word
            )


def _is_edit_named(edit: Effect, errors: Sequence[str]) -> bool:
    """Return whether an error names the file, or a word that the edit put into it."""
    old, new, *_ = parse_substitution(edit.activity.subject)
    words = {word for word in TOKEN.findall(new) if len(word) >= MIN_TOKEN_CHARS and not word.isalpha()}
    return any(is_in_any(word, errors[:1]) for word in (edit.target, *words - {*TOKEN.findall(old)}))


def _extract_written_text(edit: Effect) -> str:
    """Return the words that a `sed` put in anew, or that an `echo` wrote."""
    old, new, *_ = parse_substitution(edit.activity.subject)
    if echoed := re.search(r"\b(?:echo|printf) ([^>|]+)[>|]", edit.activity.subject):
        return echoed[1]
    return " ".join(word for word in TOKEN.findall(new) if word not in TOKEN.findall(old))


def select_repeated_word(text: str, error: str) -> str:
    """Return a word of a text that an error repeats, and hardly by chance: it quotes it, or it is no plain word.

    >>> [select_repeated_word(text, 'cannot open file "audit"') for text in ("load = 'stats,audit'", "log = file")]
    ['audit', '']
    """
    named = {one.value for one in list_named_things(error)}
    words = (word for word in TOKEN.findall(text) if len(word) >= MIN_TOKEN_CHARS)
    return next((word for word in words if (word in named or not word.isalpha()) and is_in_any(word, [error])), "")


def _list_settings(store: Store, breakdown: Breakdown, needs: Sequence[Need]) -> Iterator[Edit]:
    """Yield the commands, on any node, with which the service itself stored a setting that its error repeats."""
    packages = {one.name for one in needs if one.part == "package"}
    forms = [one for one in load_footprints()["setter"] if breakdown.has_spoken and one["service"] in packages]
    folders = {one.source: one.name for one in needs if one.part == "parameter"}
    commands = read_typed_commands(store, breakdown.worked, breakdown.failed, None) if forms else []
    for one, form in ((one, form) for one in reversed(commands) for form in forms):
        found = re.search(form["command"], one.subject, re.IGNORECASE)
        if found and (word := select_repeated_word(f"{found['value']} {found['name']}", breakdown.errors[0])):
            file = posixpath.join(folders.get(form.get("folder"), ""), form["file"])
            yield Edit("setting", found["name"], one, is_named=True, has_worked_there=True, word=word, file=file)


def _find_reload(store: Store, breakdown: Breakdown, needs: Sequence[Need], since: float) -> Activity | None:
    names = {breakdown.name, *(one.name for one in needs if one.part in ("unit", "package"))}
    for one in read_typed_commands(store, since, breakdown.failed, {breakdown.finding.node}):
        words = {word.removesuffix(".service").removesuffix("ctl") for word in WORD.findall(one.subject)}
        if words & names and is_command_of_kind(one.subject, "changes_unit", "reloads_program"):
            return one
    return None


def _list_passwords(store: Store, breakdown: Breakdown) -> Iterator[Edit]:
    """Yield the commands, on any node, that gave the account of a refused login a new password."""
    if breakdown.reason != "login refused" or breakdown.has_run_since:
        return
    accounts = set(ACCOUNT.findall(breakdown.errors[0]))
    for one in reversed(read_typed_commands(store, breakdown.worked, breakdown.failed, None)):
        if is_command_of_kind(one.subject, "sets_password"):
            for name in sorted(accounts.intersection(WORD.findall(one.subject))):
                yield Edit("password", name, one, is_named=True, has_worked_there=True)


def suspect_edit(store: Store, breakdown: Breakdown, found: Edit, ties: Ties) -> Suspect:
    """Return a change with its commands and the step that takes it back."""
    activity, text = found.activity, read_shown_substitution(store, found.activity.subject)
    claim = WorkedUntilChange(
        user=breakdown.name,
        kind=found.kind,
        target=found.target,
        old=text.old,
        new=found.word if found.kind == "setting" else text.new,
        failed=breakdown.failed,
        **cite("inferred", activity.proof, activity.ts, activity.node),
    )
    commands = (cite_activity(one, "before", "inferred") for one in (activity, found.reload) if one)
    test = make_remedy("check-effect", breakdown.finding, {"target": found.target, "user": breakdown.name})
    return Suspect(ties, [claim, *commands], fix=[*_advise(store, breakdown, found)], test=[test])


def _advise(store: Store, breakdown: Breakdown, found: Edit) -> Iterator[Remedy]:
    """Yield how to take a change back, unless the program itself says better what to correct."""
    finding, values = breakdown.finding, {"target": found.target, "user": breakdown.name}
    if found.kind == "setting":
        yield make_remedy("remove-setting", finding, values | {"word": found.word, "file": found.file})
    elif found.neighbour and not parse_substitution(found.activity.subject).new:
        copied = COPIED_FROM.search(found.activity.subject)
        values |= {"path": found.neighbour, "source": copied[1] if copied else "the place that it came from"}
        yield make_remedy("complete-edit", finding, values)
    elif found.word and not parse_substitution(found.activity.subject).new:
        yield make_remedy("remove-written", finding, values | {"word": found.word, "files": found.target})
    elif found.effect:
        yield from advise_revert(
            store, finding, found.effect, breakdown.errors, has_reason=breakdown.reason is not None and not found.word
        )
    elif found.kind == "password":
        yield make_remedy("follow-password", finding, values)
    elif breakdown.reason is None:
        yield make_remedy("undo-upgrade", finding, values | {"change": found.activity.text})
