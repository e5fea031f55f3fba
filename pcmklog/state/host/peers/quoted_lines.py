"""Find the values that are not shown in the lines of other programs' files under /etc, and where a text quotes one."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import lru_cache, partial

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.peers.line_values import classify_files, has_account_section, is_comment, list_hidden_spans
from pcmklog.state.host.peers.named_values import is_public_value
from pcmklog.state.host.peers.peer_files import UNDER_ETC, list_etc_files, read_file_lines
from pcmklog.state.host.peers.plain_values import Span
from pcmklog.store import Row, Store, once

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
