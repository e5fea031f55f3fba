"""Read a block in which runs of NUL have put several records on one line."""

import json
from itertools import compress
from typing import cast

from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.ingest.scanner.rows import BlockRows
from pcmklog.parsers.cleanup import nul_bytes

PROSE_FIELDS = ("text", "reason")


def read_divided(reader: LineReader, block: bytes, *, excerpt: bool) -> BlockRows:
    """Return the rows of a clean block; the records of one line have its number."""
    divided, indices = nul_bytes.divide_lines(block, end="")
    starts, ends = find_line_bounds(divided)
    found = reader.read(divided, reader.matcher.find_hits(divided), starts, ends, excerpt=excerpt)
    columns, kept = found.columns, []
    for row, line in enumerate(cast("list[int]", columns.get("line", []))):
        columns["line"][row], text = indices[line], str(columns["text"][row])
        is_cut = line + 1 < len(indices) and indices[line + 1] == indices[line]
        is_known = columns["template"][row] != -1
        kept.append(not (is_cut and is_known and _ends_in_value(text, str(columns["fields"][row]))))
        if is_cut and not is_known:
            columns["text"][row] = text + nul_bytes.CUT
    found.columns = {name: [*compress(values, kept)] for name, values in columns.items()} if any(kept) else {}
    return found


def _ends_in_value(message: str, fields: str) -> bool:
    """Return whether a message ends in a name, number or result, of which a cut may have made another."""
    values = (str(value) for name, value in json.loads(fields).items() if value and name not in PROSE_FIELDS)
    return message.endswith((*values,))
