"""The keyword options that every function of `pcmklog.analyze` accepts."""

import warnings
from collections.abc import Callable, Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import TYPE_CHECKING

from pcmklog.query.key_options import KeyOptions

if TYPE_CHECKING:
    from pcmklog.privacy.standins import StandIns
    from pcmklog.query.cache.session import CacheSession
    from pcmklog.store import Store
    from pcmklog.timeline import Wanted


class Options(KeyOptions, total=False):
    """Options of an analysis; docs/reference/python.md describes them."""

    # What is read, and how
    jobs: int  # worker processes for large logs; 0 is one per core
    # What is looked for
    baseline: Path | None  # a file of accepted findings
    window: Wanted | None  # the time range of the report
    incident: str | None  # the id of the only incident of the report
    service: str | None  # the resource, group or clone whose incidents are reported
    # What is shown and saved
    notes: Path | None  # a file with conclusions, with which the report then leads
    notes_map: StandIns | None  # the stand-ins that the notes use; by default those that `redact` has already
    secrets: bool  # leave passwords readable
    redact: StandIns | None  # replace names and addresses
    page: bool  # False leaves out what only the HTML report needs
    stories: bool  # False leaves out the leads and charts of the post-mortem
    application_lines: bool  # False leaves the lines of applications out of a report, but for the evidence
    database: Path | None  # save the analysis in this file
    cache: CacheSession | None  # only the command line gives one
    # Callbacks
    progress: Callable[[int, int], None] | None  # bytes read, bytes in all
    steps: Callable[[int, int], None] | None  # steps done after reading, steps in all
    on_read: Callable[[Store], None] | None  # the tables of the bundle; only the command line gives one
    say: Callable[[str], None] | None  # a sentence for the user


def find_unknown_options(options: Mapping[str, object]) -> list[str]:
    """Return the keyword names that are not valid options."""
    return [name for name in options if name not in Options.__optional_keys__]


def warn_of_unknown_options(options: Mapping[str, object]) -> None:
    """Warn of each misspelt option."""
    for name in find_unknown_options(options):
        hint = "".join(f" Did you mean `{near}`?" for near in get_close_matches(name, Options.__optional_keys__, 1))
        warnings.warn(f"pcmklog has no option `{name}`, and ignores it.{hint}", stacklevel=2)
