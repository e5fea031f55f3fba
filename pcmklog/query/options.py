"""The keyword options that every function of `pcmklog.analyze` accepts."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Mapping, Sequence
from difflib import get_close_matches
from pathlib import Path
from typing import TYPE_CHECKING, TypedDict

if TYPE_CHECKING:
    from pcmklog.bundle import Limits
    from pcmklog.model import Given
    from pcmklog.query.cache.session import CacheSession
    from pcmklog.query.timeline import Wanted
    from pcmklog.report.privacy.identity.standins import StandIns


class Options(TypedDict, total=False):
    """Options of an analysis; docs/reference/python.md describes them."""

    # What is read, and how
    messages: Sequence[Path]  # folders of the user's message files
    given: Given  # --year, --tz and --offset
    limits: Limits  # how much of a bundle is read
    jobs: int  # worker processes for large logs; 0 is one per core
    # What is looked for
    rules: Sequence[Path]  # folders of the user's rules, which may hold message files too
    select: Sequence[str]  # codes or families of rules
    ignore: Sequence[str]
    baseline: Path | None  # a file of accepted findings
    window: Wanted | None  # the time range of the report
    incident: str | None  # the id of the only incident of the report
    service: str | None  # the resource, group or clone whose incidents are reported
    # What is shown and saved
    notes: Path | None  # a file with conclusions, with which the report then leads
    notes_map: StandIns | None  # the stand-ins that the notes use; by default those that `redact` has already
    display_tz: str | None  # `Europe/Berlin`, `+08:00`, `utc`, or `node` for the zone of the nodes
    secrets: bool  # leave passwords readable
    redact: StandIns | None  # replace names and addresses
    page: bool  # False leaves out what only the HTML report needs
    stories: bool  # False leaves out the timelines of the post-mortem
    application_lines: bool  # False leaves the lines of applications out of a report, but for the evidence
    database: Path | None  # save the analysis in this file
    cache: CacheSession | None  # only the command line gives one
    # Callbacks
    progress: Callable[[int, int], None] | None  # bytes read, bytes in all
    steps: Callable[[int, int], None] | None  # steps done after reading, steps in all
    say: Callable[[str], None] | None  # a sentence for the user


def find_unknown_options(options: Mapping[str, object]) -> list[str]:
    """Return the keyword names that are not valid options."""
    return [name for name in options if name not in Options.__optional_keys__]


def warn_of_unknown_options(options: Mapping[str, object]) -> None:
    """Warn of each misspelt option; it is not an error because earlier releases ignored it."""
    for name in find_unknown_options(options):
        hint = "".join(f" Did you mean `{near}`?" for near in get_close_matches(name, Options.__optional_keys__, 1))
        warnings.warn(f"pcmklog has no option `{name}`, and ignores it.{hint}", stacklevel=2)


def list_message_folders(options: Options) -> list[Path]:
    """Return the folders with message files: those of `messages`, and those of `rules` that have TOML files."""
    with_tables = (folder for folder in map(Path, options.get("rules", ())) if any(folder.glob("*.toml")))
    return [*map(Path, options.get("messages", ())), *with_tables]
