"""Tell from the path of a log which program wrote it, and what task a program has."""

import re
from functools import lru_cache
from typing import Literal

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.software.facts import clear_with_user_software, list_software
from pcmklog.parsers.user_patterns import compile_pattern

KINDS = packaged.table("pcmklog.state.host.logs", "programs.toml")
GENERIC_NAME = compile_lazily(r"(?i)(?:pg_)?logs?|err(?:or)?(?:_?log)?|access|trace|data|main|current|var|out|")


@clear_with_user_software
@lru_cache(1024)  # it is asked for each line of a file
def name_program(path: str) -> str:
    """Return the program that a log's path names: its folder in /var/log, else the last part that says something.

    >>> [*map(name_program, ["n1/var/log/mysql/error.log", "pgsql/log/postgresql-Mon.log", "mssql/log/errorlog.1"])]
    ['mysql', 'postgresql', 'mssql']
    """
    _, in_var_log, below = path.rpartition("var/log/")
    known = (
        one.service or one.name
        for one in list_software()
        if one.log_path and compile_pattern(one.log_path).search(f"/{path}")
    )
    if not in_var_log and (name := next(known, None)):
        return name
    parts = [below] if in_var_log else reversed(re.split(r"[/!]", path))
    names = (re.split(r"[/. _]|-(?![a-z]+\b)", part)[0] for part in parts if not GENERIC_NAME.fullmatch(part))
    return next((name for name in names if not GENERIC_NAME.fullmatch(name)), "")


def is_kind(name: str, kind: Literal["bystanders", "supervisors", "hardware"]) -> bool:
    """Return whether a program is in one of the lists of `programs.toml`."""
    return name.lower() in KINDS[kind]
