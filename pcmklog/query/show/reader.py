"""Read the lines of a file without its secrets, or say why it is not shown.

Logs, the cluster's own files and the output of collectors are masked as everywhere.  Any other text may configure a
program whose secrets no list knows, so it keeps only the names of its settings and plainly harmless values.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from functools import partial

from pcmklog.bundle.files import SCHEDULER_INPUT, SHELL_HISTORY
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.classify import LOG_NAME
from pcmklog.parsers.secret_names import announces_name
from pcmklog.query.show.files import SECRET_KIND, Clean, StoredFile
from pcmklog.report.data.paths import split_path
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.arguments import drop_names, guess_in_process
from pcmklog.report.privacy.secrets.masking import COVERED, hide_spans
from pcmklog.report.privacy.secrets.multiline import KEY_BLOCK, OPEN_END, OPEN_END_REACH, find_continued_secrets
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.report.wording import format_count, format_size
from pcmklog.state.host.changes.history import may_be_password
from pcmklog.state.host.peers.line_values import classify_files, has_account_section, is_comment, list_hidden_spans
from pcmklog.state.host.peers.named_values import is_public_value
from pcmklog.state.host.peers.peer_files import COMMENTS, UNDER_ETC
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

VALUE_BELOW = compile_lazily(r"\s*(?:\\|(?<=\s)[|>][+-]?|\"\"\"|''')$")
"""The end of a line whose value follows: in a shell, in YAML and in TOML."""
LIST_NAME = compile_lazily(r"\s*([A-Za-z][\w.-]*):\s*")
LIST_ITEM = compile_lazily(r"""\s*- +["']?[\w.-]+["']?\s*""")
LOGIN_SECTION = compile_lazily(r"(?i)\s*[\w.-]*credentials?:")
LOGIN_DETAIL = compile_lazily(
    r"""(?i)\s*(?:user_?(?:name)?|host(?:name)?|port|domain|realm|type): ["']?[\w.@-]+["']?"""
)
"""A setting in such a section of YAML that says who logs in where."""
LINES_BELOW = 5  # in which a value is sought; some may be empty
MAX_COMMAND_CHARS = 1000  # of the lines above that end in a backslash

COLLECTED = compile_lazily(
    r"(?:^|[/!])(?:(?:sos_(?:commands|logs|reports|strings)|proc|sys|var/log)/"
    r"|(?:analysis|backtraces|cib|configure_show|corosync-blackbox(?:-live)?|crm_mon|crm_verify|description|dlm_dump"
    r"|drbd_info|events|fdata|gfs2|hb_uuid|members|ocfs2|permissions|quorum_qdevice_qnetd|sbd|sysinfo|sysstats|time"
    r"|version|cluster-log|[^/!]+\.extract|(?:scc|nts)_[^/!]*/[^/!]+)\.txt$"
    r"|(?:report\.(?:out|summary)|corosync\.quorum|pe-\w+-\d+\.dot)$)|\.txt![^/]+$"
)
"""What collectors, their commands and the kernel wrote."""
LISTING = compile_lazily(
    r"(?:^|[/!])(?:(?:systemctl_(?:cat|show-environment)|cat(?!_\.?(?:proc|sys))|(?:\w+_)?crontab|nginx_-T|postconf"
    r"|testparm|apt-config_dump|npm_config|engine-config|ceph_config-key|(?:docker|podman|crictl)_(?:\w+_)?inspect\w?"
    r"|drbdadm_dump|drbdsetup_show)(?:[_.][^/!]*)?|env|printenv|environ)$"
)
"""Outputs that repeat the configuration or the environment of another program."""
SYSTEM_STATE = compile_lazily(
    r"(?:^|[/!])(?:(?:ip(?!_(?:-\w+_)*(?:xfrm|macsec|tunnel|l2tp))|bridge|tc|route|netstat|nstat|ss|arp|ifconfig|ethtool"
    r"|devlink|networkctl|ldconfig|ldd|lsmod|modinfo|lsblk|lscpu|lspci|lsscsi|ls|df|free|uname|uptime|date|hostnamectl"
    r"|timedatectl|chronyc|lvs|vgs|pvs|multipath|corosync-(?:cfgtool|quorumtool|cpgtool)|systemctl_list-[\w-]+)"
    r"(?:_[^/!]*)?|proc/(?:modules|partitions|meminfo|mdstat|net/(?:route|dev|arp|bonding/[^/!]+)))$"
)
"""Outputs on the network, devices and libraries.  Their commands print no keys, unlike `ip xfrm`."""
LISTED_FILE = compile_lazily(r"# (?:configuration file )?/(?:etc|run|usr|lib)/[\w./@-]+:?")
"""The heading of a file in such a listing."""
PROCESSES = compile_lazily(
    r"(?:^|[/!])(?:ps|pstree|top|sysstats|systemctl_(?:status|show)|systemd-(?:cgls|analyze_dump)|cmdline)"
    r"(?:[_.-][^/!]*)?$"
)
"""Outputs with command lines."""
UNIT_VARIABLES = compile_lazily(r"\s*(?:(?:Default)?Environment|SetCredential\w*|StandardInputData)[=:]")
"""A property of a unit that is hidden in the unit's file."""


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
            values = _find_values_below([*above, *lines])[len(above) :]
            shown = [*map(_hide_values_in_line, self._masker.texts(lines), values, strict=False)]
            if SHELL_HISTORY.search(file.source.path):
                shown = [HIDDEN if may_be_password(line) else text for line, text in zip(lines, shown, strict=True)]
            if PROCESSES.search(file.source.path):
                shown = [self._hide_arguments(file, line) for line in shown]
            if hides_values:
                marks = [*_mark_secret_blocks([*above, *lines])][len(above) :]
                names = [*_name_list_items([*above, *lines])][len(above) :]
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
        is_readable = _is_plain_output(file.source.path) or SHELL_HISTORY.search(file.source.path)
        return _is_unknown_text(file) and bool(differs or UNDER_ETC.search(file.path) or not is_readable)

    def _hide_arguments(self, file: StoredFile, line: str) -> str:
        """Hide what may be a password in a line of a list of processes or units."""
        if UNIT_VARIABLES.match(line):
            return self._hide_values(file, line, is_secret=False)
        return _hide_values_in_line(line, drop_names(self.store, guess_in_process(line)))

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


# ----------------------------------------------------------------------
# Find the secrets that only the lines above them show to be such.
#
# The search of the whole bundle skips a line that it has seen before, and keeps no ordinary word.  So the lines that
# are shown are searched again.


def _find_values_below(lines: Sequence[str]) -> list[tuple[str, ...]]:
    """Return for each line the secrets in it that a line above announces or begins."""
    found: list[tuple[str, ...]] = [()] * len(lines)
    command = ""
    for index, line in enumerate(lines, 1):
        below = lines[index : index + LINES_BELOW]
        for value in find_continued_secrets(command + line, "\n".join(below)):
            if (place := next((at for at, text in enumerate(below, index) if value in text), None)) is not None:
                found[place] += (value,)
        command = f"{command}{line[:-1]} "[-MAX_COMMAND_CHARS:] if line.endswith("\\") else ""
    return found


def _hide_values_in_line(line: str, values: Collection[str]) -> str:
    """Return a line without the values; what is hidden already stays as it is."""
    if not any(values):
        return line
    return re.sub(
        "|".join(map(re.escape, (HIDDEN, *sorted(filter(None, values), key=len, reverse=True)))), HIDDEN, line
    )


def measure_indent(line: str) -> int:
    """Return the number of blanks with which a line begins."""
    return len(line) - len(line.lstrip())


def _name_list_items(lines: Sequence[str]) -> Iterator[str]:
    """Yield for each line the name of the YAML list in which it is an item of one word, or else an empty string.

    >>> [*_name_list_items(["methods:", "  - rsync", "port: 22", "  - tulip"])]
    ['', 'methods', '', '']
    """
    name = ""
    for line in lines:
        if LIST_ITEM.fullmatch(line):
            yield name
        else:
            name = found[1] if (found := LIST_NAME.fullmatch(line)) else ""
            yield ""


def _mark_secret_blocks(lines: Sequence[str]) -> Iterator[bool]:
    """Yield for each line whether it is part of a setting's value, below the name of a secret."""
    indent: int | None = None  # of that name
    closing, is_continued, is_login = "", False, False
    for line in map(str.rstrip, lines):
        if not line:
            yield False
        elif closing or is_continued or (indent is not None and measure_indent(line) > indent):
            closing = "" if closing in line else closing
            is_continued = line.endswith("\\")
            yield not (is_login and LOGIN_DETAIL.fullmatch(line))
        else:
            end = line[-OPEN_END_REACH:]
            is_open = OPEN_END.search(VALUE_BELOW.sub("", end)) and not line.lstrip().startswith((*COMMENTS, "</"))
            indent = measure_indent(line) if is_open else None
            closing = line[-3:] if is_open and line.endswith(('"""', "'''")) else ""
            is_continued = bool(is_open) and line.endswith("\\")
            is_login = LOGIN_SECTION.fullmatch(line) is not None
            yield False


# ----------------------------------------------------------------------
# Tell by its path whether a collector wrote a text, and whether that lists processes or a program's configuration.
#
# Source: report.collector and report.common of Pacemaker 2.1.5; crmsh/report of crmsh 4.4.1; the plugins of sos 4.0;
# the reports in sample_logs/lab.


def is_system_state(path: str) -> bool:
    """Return whether a collector saved the output of a command that prints no secrets."""
    is_link_of_sos = path.endswith(("/ip_route", "/ip_addr"))
    return bool(SYSTEM_STATE.search(path)) and (is_link_of_sos or _is_plain_output(path))


def _is_plain_output(path: str) -> bool:
    """Return whether a collector wrote a text, and not as a listing of configuration."""
    return bool(COLLECTED.search(path)) and not LISTING.search(path)
