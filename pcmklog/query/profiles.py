"""What is known of a name, for a terminal and as JSON."""

from collections.abc import Sequence
from typing import Any

from pcmklog.common.text_fit import wrap
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.data_formats import format_json
from pcmklog.query.whois import Profile, ProfileEntry
from pcmklog.report.wording import flatten_text
from pcmklog.words import COMMAND, Zone, format_iso, local

MOST = 40  # moments of a chapter on a terminal
ROOM = 17
STAMP = "%Y-%m-%d %H:%M:%S"


def render_text(profiles: Sequence[Profile], width: int) -> str:
    """Render the profiles of `pcmklog whois` for the terminal, truncating long sections with a note."""
    text = "\n".join(_text(profile, max(width, 60)) for profile in profiles)
    return f"{text}\nTimes are in {profiles[0].zone.name}.\n"


def render_json(profiles: Sequence[Profile]) -> str:
    """Render the profiles of `pcmklog whois` as JSON, in full."""
    return format_json([_document(profile) for profile in profiles])


def _text(profile: Profile, width: int) -> str:
    lines = [f"{flatten_text(profile.name)}: {flatten_text(profile.what)}"]
    for name, value in profile.facts.items():
        head = f"  {name:{ROOM}}"
        # Only the steps of an advice are ours; other values may hold anything.
        for part in value.splitlines() if name in ("Next", "In general") else [value]:
            is_command = COMMAND.fullmatch(part.strip())
            text = flatten_text(part)
            lines += [f"{head}   {text.strip('`')}"] if is_command else wrap(text, width, head, " " * len(head))
            head = " " * len(head)
    for head, moments in profile.chapters.items():
        lines += ["", head]
        for moment in moments[:MOST]:
            stamp = f"  {_stamp(moment, profile.zone)}  "
            lines += wrap(flatten_text(moment.text), width, stamp, " " * len(stamp))
        lines += [f"  ... and {len(moments) - MOST:,} more: --format json has all"] if len(moments) > MOST else []
    for head, line in (("First line about it", profile.first), ("Last line about it", profile.last)):
        if line:
            lines += ["", f"{head}, {flatten_text(line.file)}:{line.line}", f"  {flatten_text(line.text)}"]
    return "\n".join(lines) + "\n"


def _stamp(moment: ProfileEntry, zone: Zone) -> str:
    return "before the logs    " if moment.ts is None else local(moment.ts, zone).strftime(STAMP)


def _document(profile: Profile) -> dict[str, Any]:
    return {
        "name": profile.name,
        "what": profile.what,
        "facts": profile.facts,
        "chapters": {
            head: [{"at": format_iso(moment.ts), "text": moment.text} for moment in moments]
            for head, moments in profile.chapters.items()
        },
        "first_line": _line(profile.first),
        "last_line": _line(profile.last),
    }


def _line(line: RawLine | None) -> dict[str, Any] | None:
    return line and {
        "at": format_iso(line.ts),
        "node": line.node,
        "file": line.file,
        "line": line.line,
        "text": line.text,
    }
