"""`pcmklog watch`: a live cluster, each new incident once."""

import signal
from pathlib import Path
from time import time
from typing import TYPE_CHECKING, Annotated

import typer

from pcmklog.cli.app import FINE, app, get_signal_exit_status, print_quoting_remark
from pcmklog.cli.options import ClusterShellOption, ColorOption, ColourMode, RulesOption, TextOrJson
from pcmklog.cli.outputs import protect_inputs
from pcmklog.cli.terminal import should_use_colour, write_stdout

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pcmklog.cli.watch.analysis import DetectedIncident
    from pcmklog.cli.watch.history import IncidentEvent


@app.command()
def watch(  # noqa: PLR0913 - one parameter an option
    logs: Annotated[
        list[Path],
        typer.Argument(metavar="LOG", show_default=False, hidden=True),
    ] = [],  # noqa: B006 - typer copies it
    *,
    fmt: Annotated[
        TextOrJson,
        typer.Option(
            "--format", "-f", metavar="FORMAT", help="text, or json (one object per line).", show_default=False
        ),
    ] = "text",
    command: Annotated[
        str | None, typer.Option("--exec", metavar="COMMAND", help="Run COMMAND for each report, passing it as JSON.")
    ] = None,
    since: Annotated[
        str | None, typer.Option(metavar="TIME", help="Also report incidents since TIME, such as -2h or 10:56.")
    ] = None,
    settle: Annotated[
        float, typer.Option(metavar="SECONDS", min=0, max=300, help="How long to wait for further lines.")
    ] = 5.0,
    baseline: Annotated[
        Path | None, typer.Option(metavar="FILE", help="Omit the findings that FILE lists as accepted.")
    ] = None,
    state: Annotated[Path | None, typer.Option(metavar="FILE", help="Record the reported incidents in FILE.")] = None,
    display_tz: Annotated[
        str | None, typer.Option(metavar="ZONE", help="Show times in a time zone other than this machine's.")
    ] = None,
    cluster_shell: ClusterShellOption = None,
    color: ColorOption = "auto",
    rules: RulesOption = [],  # noqa: B006 - typer copies it
    quiet: Annotated[bool, typer.Option("--quiet", "-q", help="Do not list the logs that are being followed.")] = False,
) -> int:
    """Follow a live cluster, and report each new incident.

    LOG is a log file, a directory of logs, or - for standard input. By default, pcmklog follows the journal and the
    cluster logs of this machine.

    Exit status: 0 after SIGTERM or at the end of standard input, 130 after Ctrl-C, 2 if there is no log to follow.
    """
    from pcmklog.cli.watch.history import IncidentHistory
    from pcmklog.cli.watch.loop import Watcher
    from pcmklog.cli.watch.sources import choose_state_file, detect_local_zone, open_sources
    from pcmklog.incidents.grouping.baseline import load_baseline
    from pcmklog.ingest.time import display
    from pcmklog.ingest.time.dates import parse_clock_options
    from pcmklog.query.timeline.time_parser import TimeContext, parse_time
    from pcmklog.words import shown_in

    # Folders are left out: the state may be kept in one, and a file that is no state is refused when loaded.
    protect_inputs(state, [path for path in (*logs, baseline) if path and not path.is_dir()])
    zone = detect_local_zone()
    shown = display.parse_display_zone(display_tz or zone)
    if baseline:
        load_baseline(baseline)  # a mistake in it is an error now, and a complaint later
    reporter = _ConsoleReporter(fmt, command, color, quiet=quiet)
    now = time()
    history = IncidentHistory(state or choose_state_file(logs))
    config = open_sources(logs, reporter.warn)
    config.settle = settle
    config.since = parse_time(since, TimeContext(0.0, now, {}, shown)) if since else None
    config.options = {
        "rules": rules, "baseline": baseline, "display_tz": display_tz or zone,
        "given": parse_clock_options(None, [zone], []),
        "cluster_shell": cluster_shell,
        "jobs": 1,
    }  # fmt: skip
    with shown_in(shown):
        try:
            Watcher(config, history, reporter).run()
        except KeyboardInterrupt:  # how it ends; a service manager expects 0 for the signal that it sent
            return FINE if get_signal_exit_status() == 128 + signal.SIGTERM else get_signal_exit_status()
        finally:
            reporter.finish()
    return FINE


class _ConsoleReporter:
    """Writes incidents to standard output, gives them to the user's command, and all else to standard error."""

    def __init__(self, fmt: TextOrJson, command: str | None, color: ColourMode, *, quiet: bool) -> None:
        from pcmklog.cli.watch.notify import NotifyCommand

        self._fmt = fmt
        self._colour = should_use_colour(color)
        self._quiet = quiet
        self._command = NotifyCommand(command, self.warn) if command else None

    def announce_start(self, names: Sequence[str], before: Sequence[DetectedIncident]) -> None:
        """Says what is watched, and what was there before."""
        from pcmklog.cli.watch.notify import describe_start

        if not self._quiet:
            self.warn(describe_start(names, before))

    def report(self, event: IncidentEvent) -> bool:
        """Writes an event at once; False where nobody reads."""
        from pcmklog.cli.watch.notify import format_json, format_text

        read = write_stdout(format_json(event) if self._fmt == "json" else format_text(event, colour=self._colour))
        if self._command:
            self._command(event)
        return read or self._command is not None

    def warn(self, sentence: str) -> None:
        """A sentence on standard error."""
        print_quoting_remark(sentence)

    def tick(self) -> None:
        """Poll the user's commands."""
        if self._command:
            self._command.poll()

    def finish(self) -> None:
        """Waits for the user's commands."""
        if self._command:
            self._command.finish()
