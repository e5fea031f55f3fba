"""Write the section "Changes since this last worked" as entries of the post-mortem."""

from pcmklog.incidents.assessment import ReadLine
from pcmklog.incidents.comparisons.changes.sentences import (
    Statement,
    describe_change,
    describe_closing,
    describe_opening,
)
from pcmklog.incidents.comparisons.changes.value import SinceSuccess
from pcmklog.report.narrative.keys.types import ChangesSince, Entry, make_entry
from pcmklog.words import format_iso


def write_changes_since(since: SinceSuccess, read_line: ReadLine) -> ChangesSince:
    """Return the section with the line that proves each statement."""

    def write(statement: Statement) -> Entry:
        line = None if statement.proof is None else read_line(statement.proof)
        lines = [line._asdict()] if line else []
        if statement.is_about_file:  # the first line of a file proves nothing, and may be a key
            lines = [own | {"text": ""} for own in lines]
        return make_entry(statement.text, lines, at=format_iso(statement.at))

    return {
        "opening": [*map(write, describe_opening(since))],
        "changes": [write(describe_change(since, change)) for change in since.changes],
        "closing": [*map(write, describe_closing(since))],
    }
