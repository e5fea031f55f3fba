"""What all commands share: the application of typer, exit statuses, errors as sentences, and the options of reading."""

from __future__ import annotations

import resource
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Annotated, Any, NoReturn

import typer

from pcmklog import __version__
from pcmklog.cli.arguments import Commands, Group
from pcmklog.cli.options import Chosen, Reading, TimeRange
from pcmklog.cli.terminal import out, progress_bar
from pcmklog.model import Given, PcmklogError, interrupted

if TYPE_CHECKING:
    from pcmklog.analyze import Options
    from pcmklog.query.timeline import Wanted
    from pcmklog.report.privacy.standins import StandIns

FINE, FAULTS, FAILED, INTERRUPTED = 0, 1, 2, 130
OUT_OF_MEMORY = (
    "MemoryError", "bad_alloc", "Cannot allocate memory", "failed to map segment", "OutOfMemory", "Out of Memory",
    "can't start new thread", "failed to allocate", "Resource temporarily unavailable",
)  # fmt: skip
"""Signs of it in the names and texts of errors, which come from many libraries."""
LEAST_MEMORY = 390_000 << 10
NO_MEMORY = "Not enough memory: raise the limit (`ulimit -v`), or use --jobs 1 and fewer logs."
GRAVE = frozenset({"error", "critical"})
COMPLETED: dict[str, Any] = {"rich_markup_mode": None, "pretty_exceptions_enable": False, "add_completion": True}
PLAIN: dict[str, Any] = COMPLETED | {"add_completion": False}
HELP = {"help_option_names": ["-h", "--help"]}

app = Commands(name="pcmklog", cls=Group, context_settings=HELP, **COMPLETED)


def stop(number: int, _frame: object) -> None:
    """Ends the run by an exception, so that what is half written is removed on the way."""
    global _stopped  # noqa: PLW0603 - signals come to the process
    _stopped = 128 + number
    raise KeyboardInterrupt


def stopped() -> int:
    """The exit status of a run that was ended by a signal."""
    return _stopped


_stopped = INTERRUPTED
_until_command_ends = ExitStack()
"""What `sentences` closes when the command ends."""


def _version(wanted: bool) -> None:  # noqa: FBT001 - typer passes the value of the option so
    if wanted:
        out(f"pcmklog {__version__}\n")
        raise typer.Exit


@app.callback()
def pcmklog(
    *,
    version: Annotated[
        bool, typer.Option("--version", callback=_version, is_eager=True, help="Show the version and exit.")
    ] = False,
) -> None:
    """Analyse Corosync, CMAN and Pacemaker logs: pcmklog customer.tar.gz."""


@contextmanager
def reader(reading: Reading) -> Iterator[Options]:
    """The options of an analysis, with a progress bar for as long as it takes."""
    limit = resource.getrlimit(resource.RLIMIT_AS)[0]
    if limit != resource.RLIM_INFINITY and limit < LEAST_MEMORY:  # the C library would end the process without a word
        raise PcmklogError(NO_MEMORY)
    said = _given(reading)
    if reading.names and not reading.redact:
        raise PcmklogError("--map needs --redact.")
    say = None if reading.quiet else lambda sentence: print(f"pcmklog: {sentence}", file=sys.stderr)
    known = None
    if reading.redact:
        from pcmklog.report.privacy.standins import open_map

        # Lines and answers get their stand-ins while they are printed, after the analysis.
        known = _until_command_ends.enter_context(open_map(reading.names, say))
    with progress_bar(quiet=reading.quiet) as bars:
        progress, steps = bars or (None, None)
        yield {
            "rules": reading.rules,
            "messages": reading.messages,
            "given": said,
            "jobs": reading.jobs,
            "display_tz": reading.display_tz,
            "secrets": reading.show_secrets,
            "progress": progress,
            "steps": steps,
            "say": say,
            "redact": known,
        }
    keep_names(reading, known)


def _given(reading: Reading) -> Given:
    """What the user says of the clocks."""
    if reading.year is None and not reading.tz and not reading.offset:
        return Given()
    from pcmklog.ingest.time.dates import parse_clock_options

    return parse_clock_options(reading.year, reading.tz, reading.offset)


def keep_names(reading: Reading, known: StandIns | None) -> None:
    """Write the map of names where the user wants it."""
    if known and reading.names:
        known.save(reading.names)


def chosen_lines(chosen: Chosen, names: Sequence[str] = (), *, origins: bool = False) -> Wanted:
    """The time range, the nodes and the filters that the options name; `names` are what it is to be about."""
    from pcmklog.query.timeline import Wanted

    return Wanted(
        chosen.since, chosen.until, chosen.around, chosen.within, chosen.node, chosen.daemon, chosen.min_severity,
        chosen.where, chosen.exclude, origins, tuple(names),
    )  # fmt: skip


def chosen_range(window: TimeRange) -> Wanted | None:
    """The time range that the options name; None for the whole of the logs."""
    if window == TimeRange():
        return None
    from pcmklog.query.timeline import Wanted

    if window.within and not window.around:
        message = "--within needs --around with a time or a finding."
        raise PcmklogError(message)
    return Wanted(window.since, window.until, window.around, window.within)


def fail(sentence: str) -> int:
    """Print an error as one line; gives the exit status."""
    from pcmklog.report.wording import flatten_text

    line = flatten_text(sentence).encode("utf-8", "backslashreplace").decode()
    print(f"pcmklog: error: {line}", file=sys.stderr)
    return FAILED


@contextmanager
def sentences(*, debug: bool) -> Iterator[None]:
    """Turn what goes wrong inside into one sentence on standard error and an exit status."""
    try:
        with _until_command_ends:
            yield
    except PcmklogError as error:
        _exit(fail(str(error)))
    except KeyboardInterrupt:
        _exit(_stopped)
    except Exception as error:
        if interrupted(error):
            _exit(_stopped)
        if debug:
            raise
        if any(sign in f"{type(error).__name__} {error}" for sign in OUT_OF_MEMORY):
            _exit(fail(NO_MEMORY))
        if "No space left" in str(error) and not isinstance(error, OSError):
            _exit(fail(f"The temporary folder {tempfile.gettempdir()} is full; set TMPDIR to another folder."))
        if isinstance(error, OSError) and error.strerror:
            _exit(fail(f"{error.filename or 'standard output'}: {error.strerror}."))
        what = f"{type(error).__name__}: {error}"
        _exit(fail(f"This is a bug in pcmklog ({what}); please report it with the output of --debug."))


def _exit(status: int) -> NoReturn:
    raise typer.Exit(status) from None
