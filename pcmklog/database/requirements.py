"""What a query cannot find anything without, so that the store can skip it: a fifth of a small analysis.

A requirement is a kind of event (`cib.emptied`), a subject (`knet.*`), a table that has rows (`boot`), or a table with
a tag that one of its rows has (`life:killed`, see `ROW_TAGS`).  Requirements only save time: without them a query
gives the same rows.

They can also stand in comments at the top of a statement, as in SQL files.  Each line is one requirement, with commas
between alternatives.  A line that names anything unknown is an ordinary comment.

    -- needs kernel.link_down, knet.*
    select node, min(ts) from event where ...
"""

from collections.abc import Callable, Iterable, Sequence
from functools import cache, lru_cache
from importlib.resources import files
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily

ROW_TAGS: dict[str, Callable[[Any], Iterable[str | None]]] = {
    "life": lambda life: (
        life.how,
        life.stack,
        None if life.stopping is None else "stopping",
        None if life.adopted_event is None else "adopted",
        f"{life.role}-{life.how}",
        f"{life.role}-{(life.version or '').partition('.')[0]}",
    ),
    "node": lambda node: (node.stack, None if node.has_logs else "without logs"),
    "setting": lambda setting: (setting.file,),
}
"""Table -> the tags of one of its rows."""
STACK = "plugin-v[01]|cman|corosync|heartbeat|proxmox|remote"
ENDING = "stopped|exited|killed|refused|failed|lost|running|unknown"
KNOWN_TAG = compile_lazily(
    rf"life:(?:{STACK}|{ENDING}|stopping|adopted|\w+-(?:{ENDING}|\d+))|node:(?:{STACK}|without logs)"
    r"|setting:(?:(?:corosync|cluster)\.conf|cib\.xml|ha\.cf|pacemaker\.env|clock|cmap|hostname|hosts|marks|packages"
    r"|scheduler input)"
)
"""The tags that a comment can name."""
KINDS_WITHOUT_MESSAGE = ("agent.complained", "log.unexplained")
MESSAGE_KIND = compile_lazily(r"\nkind = ['\"]([\w.]+)")
NEEDS = compile_lazily(r"\s*-- needs ((?:[\w.*:, -]+,\n-- )*[\w.*:, -]+)\n")


class Query:
    """An SQL statement that the store skips unless it has all that `requires` names; `|` separates alternatives.

    >>> Query("select 1", requires=["cib.emptied", "life:killed | boot"]).requirements
    [['cib.emptied'], ['life:killed', 'boot']]
    """

    def __init__(self, sql: str, requires: str | Sequence[str] = ()) -> None:
        self.sql = sql
        every = [requires] if isinstance(requires, str) else requires
        self.requirements = [[name.strip() for name in alternatives.split("|")] for alternatives in every]


@lru_cache(2000)
def parse_needs_comments(sql: str) -> list[list[str]]:
    r"""Return the requirements in the comments at the top of a statement.  Only the store knows which tables exist.

    >>> parse_needs_comments("-- needs cib.emptied\n-- needs corosync 3.x\n-- needs life:killed, boot\nselect 1")
    [['cib.emptied'], ['life:killed', 'boot']]
    """
    requirements, position = [], 0
    while found := NEEDS.match(sql, position):
        names = [name.strip("\n -") for name in found[1].split(",")]
        if all(name.isidentifier() or KNOWN_TAG.fullmatch(name) or name in _packaged_kinds() for name in names):
            requirements.append(names)
        position = found.end()
    return requirements


@cache
def _packaged_kinds() -> frozenset[str]:
    """Return the kinds and subjects of the packaged messages; searching their files is quicker than loading them."""
    kinds = {*KINDS_WITHOUT_MESSAGE}
    for file in files("pcmklog.parsers").joinpath("messages").iterdir():
        if file.name.endswith(".toml"):
            kinds.update(MESSAGE_KIND.findall(file.read_text("utf-8")))
    return frozenset(kinds | {f"{kind.partition('.')[0]}.*" for kind in kinds})
