"""Read a command line that is plainly valid, without typer's validation.

typer converts every value but a flag with pydantic, whose import takes a twentieth of a small analysis.  Whatever is
unusual or wrong is left to typer, which so remains the only one to report an error.
"""

from __future__ import annotations

import inspect
import os
from collections import defaultdict
from collections.abc import Sequence
from enum import StrEnum
from pathlib import Path
from types import UnionType
from typing import Annotated, Any, get_args, get_origin

import typer


class NotPlainError(ValueError):
    """The command line needs typer."""


def parse_plain_arguments(command: Any, ctx: typer.Context, words: Sequence[str]) -> dict[str, Any] | None:
    """Return the values of a command's parameters as typer would; None if the command line is left to typer."""
    if ctx.resilient_parsing or ctx.default_map or not words:
        return None
    declared = inspect.signature(command.callback, eval_str=True).parameters
    try:
        given = _assign_words(command.params, words)
        values = {one.name: _read_value(one, declared[one.name].annotation, given[one.name]) for one in command.params}
    except ValueError:
        return None
    return values | {one.name: one.callback(ctx, one, values[one.name]) for one in command.params if one.callback}


def _assign_words(parameters: Sequence[Any], words: Sequence[str]) -> dict[str, list[str]]:
    """Return the words by the name of the parameter whose values they are; a flag is its own value."""
    options = {name: one for one in parameters if one.param_type_name == "option" for name in one.opts}
    arguments = [one for one in parameters if one.param_type_name == "argument"]
    if [one.nargs for one in arguments] != [-1]:
        raise NotPlainError
    given, rest = defaultdict(list), iter(words)
    for word in rest:
        if word == "-" or not word.startswith("-"):
            given[arguments[0].name].append(word)
        elif (option := options.get(word)) and (value := word if option.is_flag else next(rest, "")):
            given[option.name].append(value)
        else:
            raise NotPlainError
    return given


def _read_value(parameter: Any, annotation: Any, words: Sequence[str]) -> Any:
    """Return the value of a parameter that is declared as `Annotated[kind, typer.Option(...)]`, or `Argument`."""
    if get_origin(annotation) is not Annotated or any(name in os.environ for name in parameter.envvar or ()):
        raise NotPlainError
    if not words:
        if parameter.required:
            raise NotPlainError
        return parameter.default
    kind, declaration = get_args(annotation)
    if get_origin(kind) is UnionType:  # with None
        kind = get_args(kind)[0]
    if get_origin(kind) is list:
        return [_convert(word, get_args(kind)[0], declaration) for word in words]
    return _convert(words[-1], kind, declaration)


def _convert(word: str, kind: Any, declaration: Any) -> object:
    """Convert a word; raise ValueError if it is invalid, or needs a check that is not made here."""
    is_any_path = declaration.file_okay and declaration.dir_okay and not (declaration.exists or declaration.writable)
    if declaration.parser or declaration.resolve_path or not is_any_path or not word.isprintable():
        raise NotPlainError
    if kind in (str, bool) or (isinstance(kind, type) and issubclass(kind, StrEnum)):
        return kind(word)
    if kind is Path and (os.access(path := Path(word), os.R_OK) or not os.access(path, os.F_OK)):
        return path
    is_number = word.isascii() and word.isdigit()
    if kind is int and is_number and declaration.max is None and int(word) >= (declaration.min or 0):
        return int(word)
    raise NotPlainError
