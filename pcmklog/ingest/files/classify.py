"""Decide what a file of a bundle is, and so how it is read."""

import re
from enum import Enum, auto

from pcmklog.bundle.files import SCHEDULER_INPUT, SHELL_HISTORY
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.other_logs import has_only_weak_headers, is_generated_table, is_log_of_other_program
from pcmklog.ingest.files.source import Source

# Collectors repeat lines of all nodes in these; the lines themselves stand in the logs beside them.
# A redacted copy lists the files that it left out.
EXTRACTS = compile_lazily(r"(?:^|/)(?:analysis|events|pcmklog-left-out)\.txt$")
# sos and supportconfig save the status of all units, each with a few lines that the journal also has.
UNIT_STATUS = compile_lazily(r"(?:(?:^|[/!])sos_commands/[^/!]+/|\.txt!)systemctl_status[^/!]*$")
LOG_NAME = compile_lazily(
    r"(?:^|/)(?:messages|syslog|[\w.-]*(?:\.log|-log)(?:[.-][\w-]+)*|ha-log(?:\.txt)?|journal[\w.-]*)$", re.IGNORECASE
)


class SourceKind(Enum):
    """What a file is."""

    LOG = auto()
    QUOTED_MESSAGES = auto()  # a letter without log lines whose sentences quote messages
    CONFIG = auto()
    EXTRACT = auto()
    SCHEDULER_INPUT = auto()
    BINARY = auto()
    STATUS = auto()  # output of commands, and no log lines
    OTHER_PROGRAM_LOG = auto()
    UNKNOWN_LOG = auto()  # named like a log, in no known format
    SOFTWARE = auto()  # source code or a template
    TEXT = auto()

    @property
    def role(self) -> str:
        """The value of the column `source.role`."""
        return ROLES.get(self, "text")


ROLES = {
    SourceKind.LOG: "log",
    SourceKind.QUOTED_MESSAGES: "log",
    SourceKind.CONFIG: "config",
    SourceKind.EXTRACT: "extract",
    SourceKind.SCHEDULER_INPUT: "binary",
    SourceKind.BINARY: "binary",
}


def classify_source(source: Source) -> SourceKind:
    """Return the kind of a file: the first one whose test it passes."""
    if source.is_software:
        return SourceKind.SOFTWARE if source.is_text else SourceKind.BINARY
    if source.is_archived_cib:
        return SourceKind.SCHEDULER_INPUT if SCHEDULER_INPUT.search(source.path) else SourceKind.TEXT
    if not source.by_hand and is_generated_table(source.path, source.head) and source.is_text:
        return SourceKind.OTHER_PROGRAM_LOG if is_log_of_other_program(source.path, source.head) else SourceKind.TEXT
    tests = (
        (SourceKind.TEXT, lambda: SHELL_HISTORY.search(source.path) and source.is_text),  # whatever was pasted there
        (SourceKind.TEXT, lambda: UNIT_STATUS.search(source.path) and not source.alone),
        (SourceKind.CONFIG, lambda: _is_only_config(source)),
        (SourceKind.EXTRACT, lambda: _is_extract(source)),
        (SourceKind.LOG, lambda: _begins_as_our_log(source) or (source.by_hand and source.has_cluster_line)),
        (SourceKind.QUOTED_MESSAGES, lambda: source.alone and source.quoted_messages),
        (SourceKind.SCHEDULER_INPUT, lambda: SCHEDULER_INPUT.search(source.path)),
        (SourceKind.BINARY, lambda: not source.is_text),
        (SourceKind.STATUS, lambda: source.has_status),
        (SourceKind.TEXT, lambda: not source.head.strip()),
        (
            SourceKind.OTHER_PROGRAM_LOG,
            lambda: not source.known_type and is_log_of_other_program(source.path, source.head),
        ),
        (SourceKind.UNKNOWN_LOG, lambda: LOG_NAME.search(source.path) and source.head.count(b"\n") > 1),
    )
    return next((kind for kind, passes in tests if passes()), SourceKind.TEXT)


def _is_extract(source: Source) -> bool:
    """Return whether a collector or pcmklog wrote a file.  An `events.txt` that the user names is a log."""
    is_chosen = source.alone or source.member.is_named
    return EXTRACTS.search(source.path) is not None and not is_chosen


def _begins_as_our_log(source: Source) -> bool:
    """Return whether a file begins as a log of the system or the cluster, and does not just resemble one."""
    if not source.begins_as_log:
        return False
    is_doubtful = not source.alone and {*source.layout.names} <= {"respelled"}
    return not (is_doubtful and has_only_weak_headers(source.path, source.head)) or source.has_cluster_line


def _is_only_config(source: Source) -> bool:
    """Return whether a file is configuration, with neither log lines nor status output pasted beside it."""
    if source.cib is not None and source.file_config is not None and not source.may_have_pasted_config:
        return True
    if source.pasted_config is None and source.file_config is None:
        return False
    # A parser that reports no error proves nothing, because most of them pass over the lines that they do not know.
    return not (source.by_hand and (source.begins_with_status or source.has_cluster_line or _begins_as_our_log(source)))
