"""Read what Ansible's modules log on the managed node, through syslog or the journal.

    ansible-ansible.builtin.lineinfile: Invoked with path=/etc/x line=a b state=present backrefs=False owner=None
    python3[812]: ansible-command Invoked with _raw_params=pcs node standby _uses_shell=False creates=None

A module logs this before it acts: the line does not tell whether anything had to be changed, nor check mode.  Only
`copy`, which also serves `template`, is not run if the content is the same.

Source: ansible-core 2.14.18 and 2.19.15, module_utils/basic.py (`_log_invocation`) and plugins/action/copy.py.
"""

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import add_command, split_list
from pcmklog.state.host.logs.search import Hit

WORDS = (b"Invoked with ",)
INVOKED = compile_lazily(r"(?s)\sansible-([\w.]{1,120})(?:\[\d+\])?:? Invoked with (.*)")
ARGUMENT = compile_lazily(r"(?:^| )([a-z_][a-z0-9_]*)=(?=(None(?!\S))?)")
PLACEHOLDER, MISSING = compile_lazily(r"\{([\w|]+)\}"), "\0"
EMPTY = ("None", "[]", "{}", "NOT_LOGGING_PARAMETER", "NOT_LOGGING_PASSWORD")


class _Module(NamedTuple):
    """The arguments of a module with their defaults, and those that name what it changes."""

    defaults: Mapping[str, str]
    targets: list[str]


def read_ansible(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield the changes that modules were asked for; none for those that only read."""
    return filter(None, map(_parse_invocation, hits))


def _parse_invocation(hit: Hit) -> HostChange | None:
    if not (invoked := INVOKED.search(hit.text)):
        return None
    name = invoked[1].removesuffix(".py").rpartition(".")[2]
    module = _get_module(name)
    given = {key: invoked[2][begin:end] for key, (begin, end) in locate_arguments(invoked[2], name).items()}
    values = {key: value for key, value in given.items() if value not in (*EMPTY, module.defaults.get(key))}
    if _only_reads(name, values):
        return None
    if name in ("copy", "assemble") and "/ansible-tmp-" in values.get("src", ""):
        del values["src"]
    targets = (target for key in module.targets for target in split_list(values.get(key, "")))
    command = values.pop("_raw_params", "") or values.pop("cmd", "") or shlex.join(split_list(values.pop("argv", "")))
    change = HostChange(
        ts=hit.ts,
        node=hit.node,
        tool="ansible",
        action=name,
        targets=tuple(
            dict.fromkeys(target.removesuffix(".service") if "/" not in target else target for target in targets)
        ),
        equivalent="; ".join(_list_equivalents(name, {**module.defaults, **values})),
        detail=_describe(values, module),
        proof=hit.proof,
    )
    return add_command(change, command.strip(), values.get("chdir", "")) if command else change


def _list_equivalents(module: str, values: Mapping[str, str]) -> Iterator[str]:
    """Yield the commands that do what a module was asked to."""

    def fill(found: re.Match[str]) -> str:
        items = split_list(next((values[name] for name in found[1].split("|") if values.get(name)), ""))
        return shlex.join(items) or MISSING

    for entry in (entry for entry in _load_table()["equivalent"] if module in entry["modules"].split()):
        is_met = all(re.fullmatch(wanted, values.get(name, "")) for name, wanted in entry.get("when", {}).items())
        if is_met and MISSING not in (command := PLACEHOLDER.sub(fill, entry["command"])):
            yield command


def locate_arguments(text: str, module: str) -> dict[str, tuple[int, int]]:
    """Return where each argument has its value.  Values have no quotes, so one ends at the module's next name."""
    known = _get_module(module).defaults
    starts: dict[str, tuple[int, int]] = {}
    for found in ARGUMENT.finditer(text):
        name, default = found[1], known.get(found[1])
        is_default = bool(found[2] or (default and text.startswith(default, found.end())))
        is_name = not known or name in known or found[2] or not starts
        if is_name and (name not in starts or is_default):  # the defaults come last
            starts.pop(name, None)
            starts[name] = found.span()
    ends = [*(begin for begin, _ in starts.values()), len(text)][1:]
    return {name: (begin, end) for (name, (_, begin)), end in zip(starts.items(), ends, strict=True)}


@cache
def list_argument_names() -> frozenset[str]:
    """Return the names of the arguments of all known modules."""
    return frozenset(name for module in _load_modules().values() for name in module.defaults)


def _only_reads(name: str, values: Mapping[str, str]) -> bool:
    table = _load_table()
    if name == "file" and values.get("state", "file") == "file":  # what `copy` runs if the content is the same
        return "_diff_peek" in values or values.keys() <= {*table["file_identity"]}
    if name == "uri":
        return "method" not in values and "dest" not in values
    return name in table["reading"] or name.endswith(("_facts", "_info")) or "list" in values


def _describe(values: Mapping[str, str], module: _Module) -> str:
    """Return the arguments as an ad hoc command would take them, without the internal ones.

    The targets come first, and a target that is there under two names appears once.
    """
    targets = {values[key]: key for key in reversed(module.targets) if key in values}
    return " ".join(
        f"{key}={_quote(value)}"
        for key, value in sorted(values.items(), key=lambda argument: argument[0] not in module.targets)
        if not key.startswith("_")
        and key not in _load_table()["hidden"]
        and (key not in module.targets or targets[value] == key)
    )


def _quote(value: str) -> str:
    """Quote a value whose end would otherwise be unclear; a list or a dictionary has its brackets."""
    is_literal = value.startswith(("['", "{'")) and value.endswith(("]", "}"))
    has_clear_end = is_literal or not re.search(r"""\s|^["']""", value)
    if has_clear_end:
        return value
    return f'"{value}"' if "'" in value and '"' not in value else shlex.quote(value)


def _get_module(name: str) -> _Module:
    return _load_modules().get(name) or _Module({}, _load_table()["targets"].split())


@cache
def _load_modules() -> Mapping[str, _Module]:
    table = _load_table()
    modules: dict[str, _Module] = {}
    for entry in table["module"]:
        words = f"{entry['arguments']} {table['file_arguments'] * entry.get('writes_file', False)}".split()
        defaults = {name: value for name, _, value in (word.partition("=") for word in words)}
        modules |= dict.fromkeys(entry["names"], _Module(defaults, entry["targets"].split()))
    return modules


@cache
def _load_table() -> Mapping[str, Any]:
    return packaged.table("pcmklog.state.host.changes", "ansible.toml")
