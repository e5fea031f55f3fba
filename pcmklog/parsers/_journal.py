"""The earlier names of `journal.fields`, for format modules."""

from pcmklog.parsers.journal.fields import *  # noqa: F403
from pcmklog.parsers.journal.fields import (
    MAX_RECORD_BYTES,
    format_boot_marker,
    format_header,
    format_record,
    parse_json_record,
)

LONGEST = MAX_RECORD_BYTES
line = format_record
marker = format_boot_marker
of_json = parse_json_record
header = format_header
