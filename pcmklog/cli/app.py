"""What all commands share: the application of typer, exit statuses, errors as sentences, and the options of reading."""

import inspect
import resource
import sys
import tempfile
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import wraps
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, NoReturn

import typer

from pcmklog import __version__
from pcmklog.cli.brief import BriefCommand, ProgramGroup
from pcmklog.cli.options import (
    Command,
    DebugOption,
    FilterOptions,
    NodeRangeOptions,
    ReadOptions,
    TimeRangeOptions,
    expand_option_groups,
)
from pcmklog.cli.progress import show_progress
from pcmklog.cli.terminal import write_stdout
from pcmklog.model import Given, PcmklogError, interrupted

if TYPE_CHECKING:
    from pcmklog.analyze import Options
    from pcmklog.privacy.standins import StandIns
    from pcmklog.report.data.types import VerdictStatus
    from pcmklog.timeline import Wanted

FINE, FAULTS, FAILED, INTERRUPTED = 0, 1, 2, 130
OUT_OF_MEMORY = (
    "MemoryError", "bad_alloc", "Cannot allocate memory", "failed to map segment", "OutOfMemory", "Out of Memory",
    "can't start new thread", "failed to allocate", "Resource temporarily unavailable",
)  # fmt: skip
"""Signs of it in the names and texts of errors, which come from many libraries."""
LEAST_MEMORY = 390_000 << 10
NO_MEMORY = "Not enough memory: raise the limit (`ulimit -v`), or use --jobs 1 and fewer logs."
FIRST_RUN_CPU_S = 25.0  # for compiling modules, tables and templates on a slow machine
SLOW_ANALYSIS_CPU_S = 5.0  # waiting for input, or for a busy machine, does not count
DATABASE_HINT = "Further commands are faster on the FILE of `analyze --database FILE`."
PROGRAM_FORMATS = frozenset({"json", "csv", "xml"})
"""The formats that scripts read.  Their default zone is UTC, whichever zone the nodes use."""
COMPLETED: dict[str, Any] = {"rich_markup_mode": None, "pretty_exceptions_enable": False, "add_completion": True}
PLAIN: dict[str, Any] = COMPLETED | {"add_completion": False}
HELP = {"help_option_names": ["-h", "--help"]}


class CommandSet(typer.Typer):
    """A typer application whose commands have a short help, groups of options, `--debug`, and errors as sentences."""

    def command(self, name: str | None = None, *, is_plain: bool = False, **options: Any) -> Callable[..., Any]:
        """Declare the decorated function as a command.  If it `is_plain`, it gets only the short help."""
        declare = super().command(name, cls=BriefCommand, **options)
        return declare if is_plain else lambda command: declare(_add_error_reports(expand_option_groups(command)))


def _add_error_reports(command: Command) -> Command:
    @wraps(command)
    def run(*, debug: bool, **values: Any) -> Any:
        with report_errors(debug=debug):
            return command(**values)

    option = inspect.Parameter("debug", inspect.Parameter.KEYWORD_ONLY, default=False, annotation=DebugOption)
    parameters = inspect.signature(command).parameters.values()
    run.__signature__ = inspect.Signature([*parameters, option])  # type: ignore[attr-defined]
    return run


app = CommandSet(name="pcmklog", cls=ProgramGroup, context_settings=HELP, **COMPLETED)


class HandledKeyboardInterrupt(KeyboardInterrupt):
    """SIGINT or SIGTERM has arrived.

    After a plain KeyboardInterrupt in `exec`, even a caught one, `python -m` ends by SIGINT whatever the exit status
    (see `Py_RunMain` in CPython).  Where DuckDB wraps the error, `interrupted` knows it by the end of this name.
    """


def handle_stop_signal(number: int, _frame: object) -> None:
    """Handle a signal by raising KeyboardInterrupt, so that half-written files are cleaned up."""
    global _stopped  # noqa: PLW0603 - signals come to the process
    _stopped = 128 + number
    raise HandledKeyboardInterrupt


def get_signal_exit_status() -> int:
    """Return the exit status for a run that was ended by a signal."""
    return _stopped


_stopped = INTERRUPTED
_until_command_ends = ExitStack()
"""What `report_errors` closes when the command ends."""


def _version(wanted: bool) -> None:  # noqa: FBT001 - typer passes the value of the option so
    if wanted:
        write_stdout(f"pcmklog {__version__}\n")
        raise typer.Exit


@app.callback()
def pcmklog(
    *,
    version: Annotated[
        bool, typer.Option("--version", callback=_version, is_eager=True, help="Show the version and exit.")
    ] = False,
) -> None:
    """Analyse the logs of Corosync, CMAN and Pacemaker clusters.

    pcmklog reads the logs and configuration of a cluster, and merges the logs of all nodes into one timeline. It
    reports which services were down, which nodes were fenced, the probable cause and the recommended actions. It does
    not change the cluster. The cause can be wrong, so check the cited log lines before you act on the advice.

    The input is called a bundle. A bundle can be a crm_report, hb_report, sosreport or supportconfig archive, a
    directory, or individual log files. If you give a bundle without a command, pcmklog runs the analyze command.

    A finding is a single fault that pcmklog detected, and an incident is a group of related findings. The output
    numbers findings f1, f2 and so on, incidents i1, i2, and startups and shutdowns s1, s2. Many commands accept these
    ids as arguments.
    """


@contextmanager
def prepare_analysis(
    reading: ReadOptions, unsaved: Sequence[Path] = (), formats: Collection[str] = ()
) -> Iterator[Options]:
    """Provide the analysis options for the command line's, and show a progress bar while the block runs.

    If the block takes long for the `unsaved` inputs and they are not cached, it ends with a hint at `--database`.
    If one of the output `formats` is for people, the nodes' zone is the default for shown and typed times.
    """
    from pcmklog.cli.log_output import print_typed_times
    from pcmklog.common.packaged import filled_caches
    from pcmklog.ingest.time.display import AUTO

    began, filled = time.process_time(), len(filled_caches)
    limit = resource.getrlimit(resource.RLIMIT_AS)[0]
    if limit != resource.RLIM_INFINITY and limit < LEAST_MEMORY:  # the C library would end the process without a word
        raise PcmklogError(NO_MEMORY)
    said = _given(reading)
    if reading.names and not reading.redact:
        raise PcmklogError("--map needs --redact.")
    say = None if reading.quiet else print_remark
    known = None
    if reading.redact:
        from pcmklog.privacy.standins import open_map

        # Lines and answers get their stand-ins while they are printed, after the analysis.
        known = _until_command_ends.enter_context(open_map(reading.names, say))
        known.on_kept_cluster = warn_of_kept_cluster
    cache, hints = None, _until_command_ends.enter_context(ExitStack())  # they come after the cache is closed
    if not reading.no_cache:
        from pcmklog.query.cache.session import CacheSession

        cache = _until_command_ends.enter_context(CacheSession(say))
    display_tz = reading.display_tz
    if not PROGRAM_FORMATS.issuperset(formats):
        display_tz = display_tz or AUTO
        _until_command_ends.enter_context(print_typed_times())
    with show_progress(quiet=reading.quiet) as bar:
        progress, steps = (bar.show_bytes, bar.show_steps) if bar else (None, None)
        yield {
            "rules": reading.rules,
            "messages": reading.messages,
            "given": said,
            "jobs": reading.jobs,
            "display_tz": display_tz,
            "cluster_shell": reading.cluster_shell,
            "secrets": reading.show_secrets,
            "progress": progress,
            "steps": steps,
            "say": say,
            "redact": known,
            "cache": cache,
        }
    save_name_map(reading, known)
    allowance = FIRST_RUN_CPU_S if len(filled_caches) > filled else 0.0
    if say and unsaved and time.process_time() - began >= SLOW_ANALYSIS_CPU_S + allowance:
        from pcmklog.database.saved import is_saved_database

        if not is_saved_database(unsaved[0]):
            hints.callback(lambda: None if cache and cache.has_kept else say(DATABASE_HINT))


def release_analysis() -> None:
    """Close the map and the cache that `prepare_analysis` has opened, before the command ends."""
    _until_command_ends.close()


def warn_of_kept_cluster(name: str) -> None:
    """Say, even with --quiet, that redacted output has the name of a cluster."""
    from pcmklog.report.wording import flatten_text

    reason = "because it is also an ordinary word or number in logs"
    print_remark(f'warning: The cluster\'s name "{flatten_text(name)}" was not replaced, {reason}.')


def _given(reading: ReadOptions) -> Given:
    """What the user says of the clocks."""
    if reading.year is None and not reading.tz and not reading.offset:
        return Given()
    from pcmklog.ingest.time.dates import parse_clock_options

    return parse_clock_options(reading.year, reading.tz, reading.offset)


def save_name_map(reading: ReadOptions, known: StandIns | None) -> None:
    """Save the map of redacted names to the file given with `--map`, if any."""
    if known and reading.names:
        known.save(reading.names)


def build_line_selection(chosen: FilterOptions, names: Sequence[str] = (), *, origins: bool = False) -> Wanted:
    """Convert the options for time range, nodes and filters to a selection; `names` limits it to their lines."""
    from pcmklog.timeline import Wanted

    return Wanted(
        chosen.since, chosen.until, chosen.around, chosen.within, chosen.node, chosen.daemon, chosen.min_severity,
        chosen.where, chosen.exclude, origins, tuple(names),
    )  # fmt: skip


def build_time_selection(window: TimeRangeOptions) -> Wanted | None:
    """Convert the options for the time range and nodes to a selection; return None for the whole of the logs."""
    if window == type(window)():
        return None
    from pcmklog.timeline import Wanted

    if window.within and not window.around:
        raise PcmklogError("--within needs --around with a time, a finding or an incident.")
    nodes = window.node if isinstance(window, NodeRangeOptions) else ()
    return Wanted(window.since, window.until, window.around, window.within, nodes)


def print_remark(sentence: str) -> None:
    """Print a sentence that is no part of the answer."""
    print(f"pcmklog: {sentence}", file=sys.stderr)


def print_quoting_remark(sentence: str) -> None:
    """Print a remark that may have text from the input, on one line and without control characters."""
    from pcmklog.report.wording import flatten_text

    print_remark(flatten_text(sentence))


def print_error(sentence: str) -> int:
    """Print an error as one line, and return the exit status for a failure."""
    from pcmklog.report.wording import flatten_text

    line = flatten_text(sentence).encode("utf-8", "backslashreplace").decode()
    print(f"pcmklog: error: {line}", file=sys.stderr)
    return FAILED


@contextmanager
def report_errors(*, debug: bool) -> Iterator[None]:
    """Turn an exception in the block into one sentence on standard error and an exit status."""
    from pcmklog.cli.log_output import print_warnings

    try:
        with print_warnings(debug=debug), _until_command_ends:
            yield
    except PcmklogError as error:
        _exit(print_error(str(error)))
    except KeyboardInterrupt:
        _exit(_stopped)
    except Exception as error:
        if interrupted(error):
            _exit(_stopped)
        if debug:
            raise
        if any(sign in f"{type(error).__name__} {error}" for sign in OUT_OF_MEMORY):
            _exit(print_error(NO_MEMORY))
        if "No space left" in str(error) and not isinstance(error, OSError):
            _exit(print_error(f"The temporary folder {tempfile.gettempdir()} is full; set TMPDIR to another folder."))
        if isinstance(error, OSError) and error.strerror:
            _exit(print_error(f"{error.filename or 'standard output'}: {error.strerror}."))
        what = f"{type(error).__name__}: {error}"
        _exit(print_error(f"This is a bug in pcmklog ({what}); please report it with the output of --debug."))


def get_exit_status(statuses: Collection[VerdictStatus]) -> int:
    """Return the exit status for one or more verdicts.  A fault counts even if the analysis is incomplete."""
    if "fault" in statuses:
        return FAULTS
    return FAILED if "incomplete" in statuses else FINE


def _exit(status: int) -> NoReturn:
    raise typer.Exit(status) from None
