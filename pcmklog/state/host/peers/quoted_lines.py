"""Decide how a line of another program's file under /etc is quoted: its hidden values, and its wording in a step."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import lru_cache, partial

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.collected.collection import has_original_lines
from pcmklog.state.host.peers.line_values import classify_files, has_account_section, is_comment, list_hidden_spans
from pcmklog.state.host.peers.named_values import is_public_value
from pcmklog.state.host.peers.own_values import OwnValue, find_own_values
from pcmklog.state.host.peers.peer_files import UNDER_ETC, FileLine, list_etc_files, read_file_lines
from pcmklog.state.host.peers.plain_values import Span
from pcmklog.store import Row, Store, once
from pcmklog.words import listing

PATH = compile_lazily(r"/etc/[^\s\"'`,;:()]+")
LOG = compile_lazily(r"/logs?/|[._]log$")
QUOTE_BEGINS = compile_lazily(r'(?:: |")(?=([^\s=";.]{0,200}))')
DIRECTIVE = compile_lazily(r'[^\s=";.]{0,200}')


def name_foreign_file(store: Store, file: str) -> str | None:
    """Return the path on its node of a file of the bundle, if it configures another program."""
    found = UNDER_ETC.search(file)
    return f"/{found[1]}" if found and _is_foreign(store, f"/{found[1]}") else None


def has_line(store: Store, path: str, line: str) -> bool:
    """Return whether a text is a line of a file on any node, and no sentence about it."""
    text = " ".join(line.split())
    return text in _make_reader(store)(path).get(DIRECTIVE.findall(text)[0], ())


def find_hidden_in_line(store: Store, path: str, line: str) -> list[Span]:
    """Return what is not shown of a line of a file.  A comment may be a former setting, or a note of a password."""
    text, secrecy = " ".join(line.split()), classify_files([path]) if _is_foreign(store, path) else "open"
    if is_comment(text) and secrecy != "open":
        return [(len(line) - len(rest), len(line))] if (rest := line.lstrip("#; \t")) else []
    others = [other for other in _make_reader(store)(path).get(DIRECTIVE.findall(text)[0], ()) if other != text]
    counterpart = others[0] if len(others) == 1 else ""
    is_public, has_accounts = partial(is_public_value, store), _make_account_test(store)(path)
    return list_hidden_spans(line, secrecy, is_public, counterpart, [path], has_doubtful_names=has_accounts)


def find_hidden_in_quotes(store: Store, text: str) -> Iterator[Span]:
    """Yield what is not shown of the lines that a text has, behind a colon or in quotes, from a file it names."""
    if not QUOTE_BEGINS.search(text):  # such as each of thousands of paths in the list of files
        return
    for path in {path.rstrip(".") for path in PATH.findall(text)} & _map_files(store).keys():
        lines = _make_reader(store)(path)
        for quote in QUOTE_BEGINS.finditer(text):
            at = quote.end()
            # The full stop of a sentence takes the place of a line's last sign.
            for line in (line for line in lines.get(quote[1], ()) if text.startswith(line.rstrip(".,;:"), at)):
                yield from ((at + begin, at + end) for begin, end in find_hidden_in_line(store, path, line))


def _is_foreign(store: Store, path: str) -> bool:
    """Return whether no parser knows a file; the cluster's own files have their secrets behind known names."""
    return any(row.role == "text" for row in _map_files(store).get(path, ()))


@once
def _map_files(store: Store) -> dict[str, list[Row]]:
    """Return the copies of each file by its path on the nodes."""
    files = defaultdict(list)
    for path, row in list_etc_files(store):
        if not LOG.search(path):
            files[path].append(row)
    return dict(files)


@once
def _make_reader(store: Store) -> Callable[[str], dict[str, set[str]]]:
    return lru_cache(64)(partial(_group_lines, store))


@once
def _make_account_test(store: Store) -> Callable[[str], bool]:
    def has_accounts(path: str) -> bool:
        return has_account_section(line for lines in _make_reader(store)(path).values() for line in lines)

    return lru_cache(64)(has_accounts)


def _group_lines(store: Store, path: str) -> dict[str, set[str]]:
    """Return the lines that a file has on any node, by their first word."""
    lines = defaultdict(set)
    for text in (text for row in _map_files(store).get(path, ()) for text in read_file_lines(store, row)):
        lines[DIRECTIVE.findall(text)[0]].add(text)
    return dict(lines)


def word_peer_line(store: Store, path: str, line: FileLine, node: str) -> str:
    """Return the object of "add" or "replace by": the line in quotes, or else its place and what to change in it.

    It is not quoted if it has a node's own value, a hidden one, or backticks, which mark a command in a step.
    """
    own_values = find_own_values(store, line.text, line.node, node, path)
    withheld = [value.begin for value in own_values] + [
        begin for begin, _ in find_hidden_in_line(store, path, line.text)
    ]
    if not withheld and "`" not in line.text:
        return f'"{line.text}"'
    name = re.match(r"[A-Za-z][\w.-]*(?=[ =:])", line.text[: min(withheld, default=None)])
    place = locate_line(store, path, line) + (f" ({name[0]})" if name else "")
    changes = dict.fromkeys(_word_change(value, line.node, node) for value in own_values)
    return f"{place}, but with {listing(changes)}" if changes else place


def locate_line(store: Store, path: str, line: FileLine) -> str:
    """Return where a line is on its node; a collector may have dropped the lines that count for its number."""
    if has_original_lines(store, line.node, path):
        return f"line {line.proof.line} of {line.node}'s file"
    return f"the differing line of {line.node}'s file"


def _word_change(value: OwnValue, peer: str, node: str) -> str:
    if not value.node:
        return f"the {value.kind} that is right for {node}, since that one may be {peer}'s own"
    owner = f"{peer}'s" if value.node == node else f"{node}'s own"
    known = f" {value.counterpart}" if value.counterpart and value.kind != "name" else ""
    return f"{owner} {value.kind}{known} in place of {value.node}'s"
