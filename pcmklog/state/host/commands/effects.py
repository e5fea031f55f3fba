"""What the logged commands did to which path, unit, package, account or link, by `effects.toml`.

A log has a command and not its result, so an effect is what the command does if it succeeds.
"""

import posixpath
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from itertools import dropwhile
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_record, read_records
from pcmklog.state.history.change import ANY, Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.copies import list_copies
from pcmklog.state.host.commands.operands import SELECTORS, TESTS
from pcmklog.state.host.commands.options import Call, decode_logged, parse_call, split_logged, split_script
from pcmklog.state.host.commands.substitutions import read_sed_texts

ON_SHARED_FILES = (
    "removed", "moved", "written", "created", "filled", "mode", "opened", "owner", "immutable", "mutable",
)  # fmt: skip
"""The effects that go with a file system to the next node."""
ON_MOUNTS = ("read-only", "writable", "noexec", "exec", "mounted", "unmounted", "shrunk", "enlarged")
ON_PATHS = (*ON_SHARED_FILES, *ON_MOUNTS, "swept", "entered")
SHELLS = frozenset({"sh", "bash", "dash", "ksh", "zsh", "su"})
REMOTE_PATH = compile_lazily(r"(?:[^@/:]+@)?([\w.-]+):(/(?!/).*)")
VARIABLE = compile_lazily(r"\w+=")
PIPED_REMOVAL = compile_lazily(r"(\bfind [^|;&]*)\| *xargs(?: -\S+)* (?:\S*/)?rm\b[^|;&]*")
APPENDS = compile_lazily(r">>|\btee (?:-a|--append) ")
MAX_DEPTH = 4  # of commands inside of commands
MAX_COMMAND_CHARS = 2000


class CommandEntry(NamedTuple):
    """A `[[command]]` of `effects.toml`, which describes the keys."""

    programs: Sequence[str]
    effect: str
    also: bool = False
    options: Sequence[str] = ()
    verb: str = ""
    when: str = ""
    test: str = ""
    targets: str = ""
    target: str = ""
    suffix: str = ""
    names: Sequence[str] = ()
    setting: str = ""
    detail: str = ""
    form: str = ""


class EffectsTable(NamedTuple):
    """The content of `effects.toml`."""

    wrappers: Sequence[str]
    firewalls: str
    undone_by: Mapping[str, Sequence[str]]
    opposite: Mapping[str, str]
    command: Sequence[CommandEntry]


def list_effects(activity: Activity) -> list[Change]:
    """Return what an activity did, also through a shell or through ssh."""
    if activity.kind == "package":
        return [
            Change("uninstalled" if activity.is_removal else "installed", activity.subject, activity.node, activity)
        ]
    if len(activity.subject) > MAX_COMMAND_CHARS:
        return []
    place = _Place(activity, activity.node, decode_logged(activity.folder), depth=bool(activity.tool))
    return [*_read_script(activity.subject, place)]


def list_script_effects(activity: Activity) -> list[Change]:
    """Return what an activity did whose subject is a line for a shell, as that of a job is."""
    place = _Place(activity, activity.node, decode_logged(activity.folder), depth=1)
    return [*_read_script(activity.subject, place)] if len(activity.subject) <= MAX_COMMAND_CHARS else []


def list_commands(activity: Activity) -> list[Change]:
    """Return each program that a command line ran, as an effect `ran` whose detail is that command alone."""
    if activity.kind != "command" or len(activity.subject) > MAX_COMMAND_CHARS:
        return []
    place = _Place(activity, activity.node, decode_logged(activity.folder), bool(activity.tool), lists_commands=True)
    return [one for one in _read_script(activity.subject, place) if one.kind == "ran"]


def list_undoing_kinds(kind: str) -> Sequence[str]:
    """Return the kinds of changes that end one of this kind; `boot` is among them if it is not stored."""
    return tuple(_load_table().undone_by.get(kind, ()))


def is_opposite(later: str, kind: str) -> bool:
    """Return whether a change of one kind leaves nothing of an earlier one on the same target."""
    return _load_table().opposite.get(kind) == later


class _Place(NamedTuple):
    """Where a part of a command runs, and inside of how many others."""

    activity: Activity
    node: str | None
    folder: str
    depth: int = 0
    lists_commands: bool = False

    def resolve(self, path: str) -> str:
        """Return a path as an absolute one; empty if that is not known."""
        is_known = (path.startswith("/") or self.folder) and not re.search(r"^$|^~|[$`]|^[^/]*:", path)
        return posixpath.normpath(posixpath.join(self.folder, path)) if is_known else ""


def _read_script(text: str, place: _Place) -> Iterator[Change]:
    """Yield the effects of a command line; only inside of a shell do `;` and `>` mean something."""
    if not place.depth:
        yield from _read_command(split_logged(text), place)
        return
    echoed, old = ANY, "" if APPENDS.search(text) or place.activity.is_equivalent else ANY
    for words, outputs in split_script(PIPED_REMOVAL.sub(r"\1 -delete ", text)):
        if words[:1] == ["cd"]:
            place = place._replace(folder=place.resolve(words[-1]) if words[1:] else "")
        for change in _read_command(words, place):
            yield change._replace(old=old, new=echoed) if change.call.program == "tee" and echoed != ANY else change
        echoed = " ".join(words[1:]) if words[:1] in (["echo"], ["printf"]) else ANY
        files = (path for path in map(place.resolve, outputs) if path not in ("", "/dev/null"))
        yield from (Change("written", path, place.node, place.activity, old=old, new=echoed) for path in files)


def _read_command(words: Sequence[str], place: _Place) -> Iterator[Change]:
    words = [*dropwhile(VARIABLE.match, words)]
    if not words or place.depth > MAX_DEPTH:
        return
    call = parse_call(posixpath.basename(words[0]), words[1:])
    inner = place._replace(depth=place.depth + 1)
    if call.program in SHELLS:
        yield from _read_script(_extract_script(call.arguments), inner)
    elif call.program == "ssh" and call.operands:
        host, *rest = call.operands
        yield from _read_script(" ".join(rest), inner._replace(node=host.rpartition("@")[2], folder=""))
    elif call.program in _load_table().wrappers:
        wrapped = call.operands[1:] if call.program == "timeout" else call.operands  # the duration comes first
        yield from _read_command(wrapped, inner)
        yield from () if place.lists_commands else _apply_entries(call, place)
    elif call.is_inert:
        return
    elif place.lists_commands:
        yield Change("ran", call.program, place.node, place.activity, call.text, call)
    elif re.fullmatch(_load_table().firewalls, call.program):
        from pcmklog.state.host.filters.commands import list_statements  # noqa: PLC0415 - seldom needed

        for statement in list_statements(call):
            kind = "filtered" if any(edit.may_shut_out for edit in statement.edits) else "unfiltered"
            yield Change(kind, statement.text, place.node, place.activity, call=call, statement=statement)
    else:
        yield from _apply_entries(call, place)


def _extract_script(arguments: Sequence[str]) -> str:
    """Return what a shell was given with -c: one word, or all the rest where the log has no quotes around it."""
    words = [*dropwhile(lambda word: not re.fullmatch(r"-[a-z]*c", word), arguments)][1:]
    if words and " " in words[0]:
        return words[0]
    return " ".join(shlex.quote(word) if " " in word else word for word in words)


def _apply_entries(call: Call, place: _Place) -> Iterator[Change]:
    for entry in _index_entries().get(call.program, ()):
        verb = re.match(rf"(?:{entry.verb})(?!\S)" if entry.verb else "", " ".join(call.operands))
        if verb and _meets_conditions(entry, call, place.activity.ts):
            yield from _apply_entry(entry, call, verb[0], place)
            if not entry.also:
                return


def _meets_conditions(entry: CommandEntry, call: Call, at: float) -> bool:
    return (
        (not entry.options or call.has(*entry.options))
        and (not entry.test or TESTS[entry.test](call, at))
        and re.search(entry.when or entry.setting, " ".join(call.arguments)) is not None
    )


def _apply_entry(entry: CommandEntry, call: Call, verb: str, place: _Place) -> Iterator[Change]:
    kind, which = entry.effect, entry.detail
    detail = call.text if which == "command" else verb if which == "verb" else call.get_value(which)
    if found := re.search(entry.when, " ".join(call.arguments)):
        detail = found.groupdict().get("detail", detail)
    moves = dict(list_copies(call)) if kind == "moved" else {}
    old, new = read_sed_texts(call) if call.program == "sed" else (ANY, ANY)
    if entry.setting and (setting := re.search(entry.setting, " ".join(call.arguments))):
        detail, new = setting["name"], f"{setting['value']} {setting['name']}"
    for target in _select_targets(entry, call._replace(operands=call.operands[len(verb.split()) :])):
        remote = REMOTE_PATH.fullmatch(target) if call.program in ("scp", "rsync") else None
        node, path = remote.groups() if remote else (place.node, target)
        if moves:
            detail = place.resolve(moves[target]) or moves[target]
        if name := place.resolve(path) if kind in ON_PATHS else target.removesuffix(".service"):
            yield Change(kind, name, node, place.activity, entry.form or detail, call, old, new)


def _select_targets(entry: CommandEntry, call: Call) -> Sequence[str]:
    if entry.target:
        found = re.search(entry.target, " ".join(call.arguments))
        return [found[1] + entry.suffix] if found else entry.names
    if entry.names:
        return entry.names
    return SELECTORS[entry.targets](call) if entry.targets else call.operands


@cache
def _index_entries() -> Mapping[str, list[CommandEntry]]:
    entries: dict[str, list[CommandEntry]] = {}
    for entry in _load_table().command:
        for program in entry.programs:
            entries.setdefault(program, []).append(entry)
    return entries


@cache
def _load_table() -> EffectsTable:
    table = packaged.table("pcmklog.state.host.commands", "effects.toml")
    commands = read_records(CommandEntry, table, "command", "effects.toml")
    return read_record(EffectsTable, table | {"command": commands}, "effects.toml")
