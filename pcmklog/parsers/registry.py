"""All transforms, in their order.

A row names the module that does the work. It is imported only for a text that passes the precheck, and defines
`detect(head)` and `apply(blocks, context)`; where the row says `FROM_MODULE`, also `describe(head, context)`.
"""

import importlib
from collections.abc import Iterator
from functools import cache
from typing import Any

from pcmklog.parsers import prechecks as check
from pcmklog.parsers.cleanup import (
    boots,
    escapes,
    markup,
    months,
    nul_bytes,
    planned_actions,
    stonith_plugins,
    typography,
)
from pcmklog.parsers.plugins import load_plugins
from pcmklog.parsers.sampling import has_cluster_hint
from pcmklog.parsers.transform import Context, Stage, Transform, make_cleaner

FROM_MODULE = None
EXTRACT, UNWRAP = Stage.EXTRACT, Stage.UNWRAP
FOR_COPIES = frozenset(
    {"quoted-printable", "rtf", "html", "cells", "json-records", "table", "listed", "counted", "prefixed", "wrapped"}
    | {"wrapped-cib", "panes", "flattened", "joined", "shared-cells"}
)
DIVIDED = "Some of its lines had several records; each is shown as a line."


def _define(  # noqa: PLR0913 - the columns of the table below
    stage: Stage,
    order: int,
    name: str,
    module: str,
    precheck: check.Precheck,
    note: str | None = "",
    *,
    binary: bool = False,
    sampled: bool = False,
) -> Transform:
    """Make a transform whose module is imported when it is first needed."""

    def load() -> Any:
        return importlib.import_module(f"{__package__}.{module}")

    def detect(head: bytes) -> bool:
        return precheck(head) and bool(load().detect(head))

    def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
        yield from load().apply(blocks, context)

    def describe(head: bytes, context: Context) -> str:
        return str(load().describe(head, context)) if note is FROM_MODULE else note

    return Transform(name, stage, order, detect, apply, describe, binary, sampled, is_for_copies=name in FOR_COPIES)


TRANSFORMS = (
    _define(EXTRACT, 0, "wrapped-cib", "pasted.cib", check.contains(b"<cib", b"<configuration>"),
            "Elements of its CIB were broken over several lines; each is shown on its first one."),
    _define(EXTRACT, 1, "panes", "pasted.panes", check.may_have_panes,
            "It shows panes of a terminal side by side: their lines were read one pane after the other."),
    _define(EXTRACT, 2, "ansible", "pasted.ansible", check.contains(b"=> {"), DIVIDED),
    _define(EXTRACT, 3, "flattened", "pasted.flattened",
            check.contains(b"Current DC: ", b"nline: [ ", b"Quorate: ", b"FFLINE: [ "),
            "Output of commands stood on one line; it was divided into its lines."),
    _define(EXTRACT, 4, "xml", "documents.xml_text", check.begins_with(b"<"), "It is XML: the lines in it were read."),
    _define(EXTRACT, 5, "joined", "pasted.joined", check.may_be_short_and_joined, DIVIDED),
    _define(EXTRACT, 6, "crowded", "pasted.crowded", check.may_be_crowded, DIVIDED),
    _define(EXTRACT, 7, "shared-cells", "exports.shared_cells", check.may_have_shared_cells,
            "Some rows of its table had several messages in one column; each is shown on a line."),

    _define(UNWRAP, 2, "quoted-printable", "documents.quoted_printable", check.may_be_quoted_printable,
            "It is quoted-printable text of a mail, which was decoded."),
    _define(UNWRAP, 3, "rtf", "documents.rich_text", check.begins_with(rb"{\rtf"),
            "It is RTF: the text in it was read."),
    _define(UNWRAP, 4, "html", "documents.html_text", check.contains(b"<", b"&"),
            "It is HTML: the text in it was read."),
    _define(UNWRAP, 5, "gdb", "pasted.backtrace", check.may_have_backtrace,
            "It has a backtrace of gdb, which was read as the crash of its program."),
    _define(UNWRAP, 6, "shell-crash", "pasted.shell_crash",
            check.contains(b"Segmentation fault", b"\nAborted", b"\nBus error", b"\nIllegal instr", b"(core dumped)",
                           b" exited with code 13"),
            "A shell reports a crash in it, which was read as that of the command above."),
    _define(UNWRAP, 10, "journal-export", "journal.export", check.begins_with(b"__CURSOR="), binary=True),
    _define(UNWRAP, 11, "journal-verbose", "journal.verbose", check.contains(b" [s=")),
    _define(UNWRAP, 12, "journal-json", "journal.json_lines", check.contains(b'"__REALTIME_TIMESTAMP"')),
    _define(UNWRAP, 13, "journal-pretty", "journal.json_pretty", check.contains(b'"__REALTIME_TIMESTAMP"')),
    _define(UNWRAP, 16, "dlm-log", "pasted.dlm_log", lambda head: head[16:28].partition(b" ")[0].isdigit()),
    _define(UNWRAP, 17, "comma-header", "exports.comma_header", check.contains(b"]:, ")),
    _define(UNWRAP, 18, "source-column", "exports.source_column", check.contains(b"_index:"),
            FROM_MODULE, sampled=True),
    _define(UNWRAP, 19, "cells", "exports.cells", check.has_unusual_header,
            "Its lines had been split into table columns, which were joined.", sampled=True),
    _define(UNWRAP, 20, "debug-dump", "pasted.debug_dump", lambda head: head[:9].isdigit()),
    _define(UNWRAP, 21, "json-records", "exports.json_records", check.may_have_fields, FROM_MODULE, sampled=True),
    _define(UNWRAP, 22, "table", "exports.tables", check.may_be_table, FROM_MODULE, sampled=True),
    _define(UNWRAP, 23, "listed", "exports.listed", check.has_unusual_header, FROM_MODULE, sampled=True),
    _define(UNWRAP, 28, "counted", "pasted.counted", check.has_unusual_header,
            "Its lines begin with how often each message was logged."),
    _define(UNWRAP, 30, "prefixed", "pasted.prefixed", check.may_have_prefix_or_suffix, FROM_MODULE, sampled=True),
    _define(UNWRAP, 40, "wrapped", "pasted.wrapped", check.has_line_without_timestamp,
            "Lines that a terminal or a mail program had wrapped were joined.", sampled=True),
    _define(UNWRAP, 45, "chopped", "pasted.chopped", has_cluster_hint,
            "Its lines are cut at the width of a window; messages were completed where only one begins so."),
    _define(UNWRAP, 50, "respelled", "pasted.respelled", check.has_unusual_header, FROM_MODULE, sampled=True),

    make_cleaner("boot-markers", 1, boots.MARKS, boots.clean),
    make_cleaner("damaged", 2, nul_bytes.MARKS, nul_bytes.clean),
    make_cleaner("escapes", 3, escapes.MARKS, escapes.clean),
    make_cleaner("markup", 4, markup.MARKS, markup.clean),
    make_cleaner("local-months", 5, months.MARKS, months.clean),
    make_cleaner("stonith-plugins", 6, stonith_plugins.MARKS, stonith_plugins.clean),
    make_cleaner("typography", 7, typography.MARKS, typography.clean),
    make_cleaner("planned-actions", 8, planned_actions.MARKS, planned_actions.clean),
)  # fmt: skip


@cache
def list_transforms(stage: Stage) -> tuple[Transform, ...]:
    """Return the transforms of a stage, with those of dropped-in modules, in the order in which they are asked."""
    found = (transform for transform in (*TRANSFORMS, *load_plugins().transforms) if transform.stage is stage)
    return tuple(sorted(found, key=lambda transform: (transform.order, transform.name)))


def get_transform(name: str) -> Transform:
    """Return a transform of the package by its name."""
    return next(transform for transform in TRANSFORMS if transform.name == name)
