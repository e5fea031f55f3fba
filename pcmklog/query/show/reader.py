"""Read the lines of a file without its secrets, or say why it is not shown.

Logs, the cluster's own files and the output of collectors are masked as everywhere.  Any other text may configure a
program whose secrets no list knows, so it keeps only the names of its settings and plainly harmless values.
"""

import re
from collections.abc import Iterator
from functools import partial

from pcmklog.bundle.files import SCHEDULER_INPUT, SHELL_HISTORY
from pcmklog.ingest.files.classify import LOG_NAME
from pcmklog.parsers.secret_names import announces_name
from pcmklog.query.show.continued import (
    find_values_below,
    hide_values_in_line,
    mark_secret_blocks,
    measure_indent,
    name_list_items,
)
from pcmklog.query.show.files import SECRET_KIND, Clean, StoredFile
from pcmklog.query.show.outputs import LISTED_FILE, LISTING, PROCESSES, UNIT_VARIABLES, is_plain_output, is_system_state
from pcmklog.report.paths import split_path
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.arguments import drop_names, guess_in_process
from pcmklog.report.privacy.secrets.masking import COVERED, HIDDEN, hide_spans
from pcmklog.report.privacy.secrets.multiline import KEY_BLOCK
from pcmklog.report.wording import format_count, format_size
from pcmklog.state.host.changes.history import may_be_password
from pcmklog.state.host.peers.line_values import classify_files, has_account_section, is_comment, list_hidden_spans
from pcmklog.state.host.peers.named_values import is_public_value
from pcmklog.state.host.peers.peer_files import UNDER_ETC
from pcmklog.state.host.peers.plain_values import Span
from pcmklog.state.host.peers.quoted_lines import LOG, find_hidden_in_line, name_foreign_file
from pcmklog.store import Store

BATCH_LINES = 2000
MAX_COMPARED_LINES = 2000  # of a file in which each line is compared with its like on the peers
MAX_VALUE_LINES = 200  # how far above a line the name of its secret is sought
HIDDEN_NOTE = (
    "Comments and values that are not plainly harmless are hidden, because any of them may be a password; "
    "--show-secrets shows them."
)


class FileReader:
    """Reads the files of a bundle; `clean` is the filter of all output, and None if secrets are asked for."""

    def __init__(self, store: Store, clean: Redactor | None, *, replaces_names: bool = False) -> None:
        self.store = store
        self.shows_secrets, self.replaces_names = clean is None, replaces_names
        self.clean: Clean = clean.texts if clean else list
        # Whether a value is a host of the bundle has to be asked before it is replaced.
        self._masker = Redactor(store) if replaces_names else clean
        self._rename: Clean = self.clean if replaces_names else list

    def explain_refusal(self, file: StoredFile) -> str:
        """Return why no line of a file is shown, as a sentence; empty if its lines are."""
        name, source = file.shown.path, file.source
        if file.shown.kind == SECRET_KIND or self._is_private_key(file):
            return f"{name} holds keys or passwords, and is never shown."
        if source.role == "binary" and not SCHEDULER_INPUT.search(source.path):
            kind = f"{source.format}, " if source.format else ""
            return f"{name} is not text ({kind}{format_size(source.bytes)}), and is not shown."
        if source.bytes and not file.shown.lines:
            return f"The text of {name} was not stored when the bundle was read."
        if self._masker and _is_unknown_text(file) and classify_files([_name_on_node(file)]) == "secret":
            return f"The name of {name} suggests keys or passwords; only --show-secrets shows it."
        return ""

    def list_notes(self, file: StoredFile, *, differs: bool = False) -> list[str]:
        """Return sentences on what the lines of a file lack."""
        notes = [HIDDEN_NOTE] if self._hides_values(file, differs=differs) else []
        if file.source.lines > file.shown.lines:
            total = format_count(file.source.lines, "line")
            notes.append(f"Only the first {file.shown.lines:,} of the {total} of {file.shown.path} were stored.")
        if file.source.cut_lines:
            notes.append(f"Lines of {file.shown.path} that are longer than a megabyte are cut.")
        return notes

    def read_lines(self, file: StoredFile, first: int, last: int, *, differs: bool = False) -> Iterator[str]:
        """Yield the lines `first` to `last`, counted from the beginning of the source.

        What `differs` between nodes is more likely a secret, so there the output of unknown commands loses values too.
        """
        hides_values = self._hides_values(file, differs=differs)
        for begin in range(first, last + 1, BATCH_LINES):
            lines = self.store.quote_lines(file.source.id, begin, min(begin + BATCH_LINES - 1, last))
            if self._masker is None:
                yield from lines
                continue
            above = self.store.quote_lines(file.source.id, max(begin - MAX_VALUE_LINES, 1), begin - 1)
            values = find_values_below([*above, *lines])[len(above) :]
            shown = [*map(hide_values_in_line, self._masker.texts(lines), values, strict=False)]
            if SHELL_HISTORY.search(file.source.path):
                shown = [HIDDEN if may_be_password(line) else text for line, text in zip(lines, shown, strict=True)]
            if PROCESSES.search(file.source.path):
                shown = [self._hide_arguments(file, line) for line in shown]
            if hides_values:
                marks = [*mark_secret_blocks([*above, *lines])][len(above) :]
                names = [*name_list_items([*above, *lines])][len(above) :]
                has_accounts = has_account_section([*above, *lines])
                shown = [
                    self._hide_values(file, line, is_secret=mark, list_name=name, has_accounts=has_accounts)
                    for line, mark, name in zip(shown, marks, names, strict=True)
                ]
            yield from self._rename(shown)

    def _is_private_key(self, file: StoredFile) -> bool:
        head = self.store.raw_lines(file.source.id, 1, 1) if file.source.role == "text" else []
        return any(KEY_BLOCK.match(line) or line.startswith("PuTTY-User-Key-File") for line in head)

    def _hides_values(self, file: StoredFile, *, differs: bool) -> bool:
        if self._masker is None or classify_files([_name_on_node(file)]) == "open":
            return False
        if name_foreign_file(self.store, file.path):
            return True
        if is_system_state(file.source.path):
            return False
        is_readable = is_plain_output(file.source.path) or SHELL_HISTORY.search(file.source.path)
        return _is_unknown_text(file) and bool(differs or UNDER_ETC.search(file.path) or not is_readable)

    def _hide_arguments(self, file: StoredFile, line: str) -> str:
        """Hide what may be a password in a line of a list of processes or units."""
        if UNIT_VARIABLES.match(line):
            return self._hide_values(file, line, is_secret=False)
        return hide_values_in_line(line, drop_names(self.store, guess_in_process(line)))

    def _hide_values(
        self, file: StoredFile, line: str, *, is_secret: bool, list_name: str = "", has_accounts: bool = False
    ) -> str:
        """Hide the values in a line whose named secrets are hidden already."""
        if is_secret:
            return hide_spans(line, [(measure_indent(line), len(line))])
        covered = line.replace(HIDDEN, COVERED)
        hidden = [found.span() for found in re.finditer(re.escape(HIDDEN), line)]
        if list_name and announces_name(list_name):
            item = covered.replace("-", " ", 1)
            is_public = partial(is_public_value, self.store)
            return hide_spans(line, [*hidden, *list_hidden_spans(item, "unknown", is_public, name=list_name)])
        return hide_spans(line, [*hidden, *self._find_values(file, covered, has_accounts=has_accounts)])

    def _find_values(self, file: StoredFile, line: str, *, has_accounts: bool) -> list[Span]:
        if file.shown.lines <= MAX_COMPARED_LINES and (path := name_foreign_file(self.store, file.path)):
            return find_hidden_in_line(self.store, path, line)
        if LISTED_FILE.fullmatch(line) and LISTING.search(file.source.path):
            return []
        if is_comment(line):
            return [(len(line) - len(rest), len(line))] if (rest := line.lstrip("#; \t")) else []
        is_public = partial(is_public_value, self.store)
        return list_hidden_spans(line, "unknown", is_public, paths=[file.source.path], has_doubtful_names=has_accounts)


def is_log(file: StoredFile) -> bool:
    """Return whether a file is a log of any program, in a known format or not."""
    if file.source.role == "log" or file.source.format == "log of another program":
        return True
    is_named_so = LOG_NAME.search(file.path) and (LOG.search(file.path) or not UNDER_ETC.search(file.path))
    return file.source.role == "text" and bool(is_named_so)


def _is_unknown_text(file: StoredFile) -> bool:
    return file.source.role == "text" and not file.source.format and not is_log(file)


def _name_on_node(file: StoredFile) -> str:
    """Return the path of a file under /etc, or else its name: the folders of a bundle may be called anything."""
    found = UNDER_ETC.search(file.path)
    return f"/{found[1]}" if found else split_path(file.path)[-1]
