"""`pcmklog notes`: a draft of the notes that `analyze --notes` takes."""

from pcmklog.cli.app import app, build_time_selection, prepare_analysis
from pcmklog.cli.options import TIME_HELP, IncidentRangeOptions, NamedArgument, ReadOptions
from pcmklog.cli.terminal import write_stdout
from pcmklog.cli.words import parse_arguments
from pcmklog.model import PcmklogError


@app.command(epilog=TIME_HELP)
def notes(bundles: NamedArgument, *, window: IncidentRangeOptions, reading: ReadOptions) -> None:
    """Print a template for your own conclusions.

    Save the template to a file and fill it in. Then run `pcmklog analyze BUNDLE --notes FILE` to put your conclusions
    into the reports.

    Exit status: 0 on success, 2 if the bundle or an option is invalid.
    """
    from pcmklog import analyze

    bundles, window, names = parse_arguments(bundles, window)
    if names:
        raise PcmklogError(f"{names[0]} does not exist.")
    with prepare_analysis(reading, bundles, ["md"]) as options:
        options["window"] = build_time_selection(window)
        draft = analyze.draft_notes(bundles, **options)
    write_stdout(draft)
