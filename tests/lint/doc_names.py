"""Find the files, commands and options that a page names and that the project does not have."""

import ast
import re
from collections.abc import Iterator, Sequence
from fnmatch import filter as filter_names
from functools import cache
from pathlib import PurePosixPath
from typing import Any

import typer

from pcmklog import cli
from tests.lint.tracked import TEXTS, TRACKED
from tests.support.paths import ROOT

FILES = [PurePosixPath(path.relative_to(ROOT)) for path in TRACKED]
PATHS = {path for file in FILES for path in (file, *file.parents[:-1])}
ENDINGS = {"/".join(path.parts[start:]) for path in PATHS for start in range(len(path.parts))}
"""A page may leave out the first folders of a path."""
TOP_FOLDERS = {file.parts[0] for file in FILES if file.parts[1:]}
PACKAGES = {file.parts[1] for file in FILES if file.parts[0] == "pcmklog" and file.parts[2:]}
OUR_SUFFIXES = (".py", ".toml", ".j2", ".js", ".css")

FENCED = re.compile(r"(?ms)^ *```\w*\n(.*?)^ *```")
INDENTED, SPAN = re.compile(r"(?m)^ {4,}([^`\n]+)$"), re.compile(r"`([^`\n]+)`")
PATH = re.compile(r"(?<![^\s=(\"'])[\w.*][\w./*<>-]*")
IN_PROSE = re.compile(rf"(?<!\S)(?:{'|'.join(map(re.escape, TOP_FOLDERS))})/[\w./-]+\.\w+")
PLACEHOLDER = re.compile(r"<[\w-]+>|\.\.\.|(?<=/)[A-Z]+\b(?!\.md)")
QUOTED_OR_COMMENT = re.compile(r""""[^"]*"|'[^']*'|\s#.*""")
SEPARATOR = re.compile(r"\s(?:\\?\||&&|\|\|)\s|;\s|\$\(|\s{3,}")
PREFIX = re.compile(r"^\s*(?:\$ |sudo |ExecStart=|[A-Z_]+=\S* )*(?:\S*bin/)?")
OPTION = re.compile(r"--?[A-Za-z][\w-]*")
CHOICES = re.compile(r"\[[a-z]+(?:\|[a-z]+)+\]")
WORD = re.compile(r"[a-z][a-z-]*")


def find_unknown_names(page: str) -> set[str]:
    """Return the files, commands and options in a page of Markdown that look like ours, but do not exist."""
    unknown = {*_check_paths(" ".join(IN_PROSE.findall(page)))}
    for code, is_typed in _list_code(page):
        unknown.update(_check_paths(code))
        for command in SEPARATOR.split(QUOTED_OR_COMMENT.sub(" TEXT", code.strip())) if is_typed else ():
            unknown.update(_check_command([word.strip("[]()") for word in PREFIX.sub("", command).split()]))
    return unknown


def _list_code(page: str) -> Iterator[tuple[str, bool]]:
    """Yield the spans and lines of code, and whether each may be a command; beside a prompt, the rest is output."""
    page = re.sub(r"\\\n\s*", "", page)
    for block in FENCED.findall(page):
        has_prompt = block.lstrip().startswith("$ ")
        yield from ((line, not has_prompt or line.lstrip().startswith("$ ")) for line in block.splitlines())
    yield from ((code, True) for code in (*INDENTED.findall(FENCED.sub("", page)), *SPAN.findall(page)))


def _check_paths(code: str) -> Iterator[str]:
    for word in PATH.findall(code):
        path = PLACEHOLDER.sub("*", word).rstrip("./")
        is_ours = PurePosixPath(path).suffix in OUR_SUFFIXES
        is_ours |= "/" in word and path.partition("/")[0] in TOP_FOLDERS | PACKAGES
        if is_ours and path not in ENDINGS and not filter_names(ENDINGS, path):
            yield word


def _check_command(words: Sequence[str]) -> Iterator[str]:
    match words:
        case ["pcmklog", *arguments] | ["python" | "python3", "-m", "pcmklog", *arguments]:
            yield from _check_program(arguments)
        case ["python" | "python3", "-m", module, *arguments] if module.partition(".")[0] in TOP_FOLDERS:
            yield from _check_module(module, arguments)
        case ["make", *arguments]:
            yield from _check_make(arguments)
        case [first, *_] if first in _load_program().commands:
            yield from _check_program(words)
        case [first, *_] if first.startswith("--"):
            yield from (option for option in _list_options(words) if option not in _collect_all_options())


def _list_options(words: Sequence[str]) -> list[str]:
    return [found[0] for found in map(OPTION.match, words) if found]


def _check_program(arguments: Sequence[str]) -> Iterator[str]:
    command, name = _load_program(), "pcmklog"
    words = cli.normalize_arguments([*arguments], command.commands)
    while words and hasattr(command, "commands") and WORD.fullmatch(words[0]):
        name += f" {words[0]}"
        if (command := command.commands.get(words.pop(0))) is None:
            yield name
            return
    if command.params and CHOICES.fullmatch(usage := command.params[0].metavar or ""):
        yield from (f"{name} {word}" for word in words[:1] if WORD.fullmatch(word) and word not in WORD.findall(usage))
    yield from (f"{name} {option}" for option in _list_options(words) if option not in _collect_options(command))


@cache
def _load_program() -> Any:
    cli.load_commands(cli.list_command_names())
    return typer.main.get_command(cli.app)


def _collect_options(command: Any) -> set[str]:
    """Return the options of a command and of those below it."""
    own = {option for parameter in command.params for option in (*parameter.opts, *parameter.secondary_opts)}
    return own.union(("-h", "--help", cli.brief.ALL), *map(_collect_options, getattr(command, "commands", {}).values()))


@cache
def _collect_all_options() -> set[str]:
    scripts = (name for name in TEXTS if name.endswith(".py") and not name.startswith("pcmklog/"))
    return _collect_options(_load_program()).union(*map(_read_arguments, scripts))


def _check_make(arguments: Sequence[str]) -> Iterator[str]:
    for word in arguments:
        name, is_variable, _ = word.partition("=")
        definition = rf"\$\({re.escape(name)}\)" if is_variable else rf"(?m)^{re.escape(name)}:"
        if (is_variable or WORD.fullmatch(name)) and not re.search(definition, TEXTS["Makefile"]):
            yield f"make {name}"


def _check_module(module: str, arguments: Sequence[str]) -> Iterator[str]:
    """Check a script by its source, because running it may need root or start a long job."""
    path = module.replace(".", "/")
    if f"{path}/__main__.py" not in TEXTS and "__main__" not in TEXTS.get(f"{path}.py", ""):
        yield from () if PLACEHOLDER.search(path) else [f"python -m {module}"]
        return
    files = [name for name in TEXTS if name.endswith(".py") and name.startswith((f"{path}.", f"{path}/"))]
    known = {"-h", "--help"}.union(*map(_read_arguments, files))
    has_commands = any("add_subparsers(" in TEXTS[name] for name in files)
    commands = filter(WORD.fullmatch, arguments[:1]) if has_commands else ()
    yield from (f"python -m {module} {word}" for word in (*commands, *_list_options(arguments)) if word not in known)


@cache
def _read_arguments(file: str) -> set[str]:
    """Return the options and subcommands that a script declares, also in a loop over their names."""
    if not re.search(r"argparse|sys\.argv|addoption", TEXTS[file]) or "/test_" in file:
        return set()
    found = set()
    for node in ast.walk(ast.parse(TEXTS[file])):
        match node:
            case ast.Call(func=ast.Attribute(attr=name) | ast.Name(id=name)) if name.startswith("add"):
                found.update(_list_strings(*node.args))
            case ast.For() if "add_argument(f'--{" in ast.unparse(node):
                found.update(f"--{name}" for name in _list_strings(node.iter))
            case ast.Compare():
                found.update(_list_options(_list_strings(node)))
    return found


def _list_strings(*trees: ast.AST) -> list[str]:
    constants = (node.value for tree in trees for node in ast.walk(tree) if isinstance(node, ast.Constant))
    return [value for value in constants if isinstance(value, str)]
