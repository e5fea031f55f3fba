"""`pcmklog serve`: a bundle as tools for an assistant."""

from dataclasses import replace
from pathlib import Path

from pcmklog.cli.app import FAILED, FINE, app, prepare_analysis, print_remark, release_analysis
from pcmklog.cli.options import BundleArgument, ReadOptions
from pcmklog.model import PcmklogError

WORKER_EXIT_S = 1.0  # in which an idle worker ends by itself


@app.command()
def serve(bundles: BundleArgument, *, reading: ReadOptions) -> int:
    """Let an AI assistant query a bundle through MCP.

    This runs a Model Context Protocol (MCP) server. The server communicates through standard input and output, and does
    not open a network port.

    Exit status: 0 on success, 2 if the bundle or an option is invalid.
    """
    _check_request(bundles, reading)
    from multiprocessing import get_context

    from pcmklog.cli.serve.worker import answer_calls

    context = get_context("fork")
    ours, theirs = context.Pipe()
    with prepare_analysis(replace(reading, quiet=True), bundles) as options:
        if cache := options.get("cache"):
            cache.say = None if reading.quiet else print_remark
        worker = context.Process(target=answer_calls, args=(theirs, ours, bundles, options, reading.names))
    release_analysis()  # the worker locks the map and completes the cache itself
    worker.start()
    theirs.close()
    try:
        from pcmklog.cli.serve.server import run_server

        run_server(ours)
    finally:
        ours.close()
        worker.join(WORKER_EXIT_S)
        worker.terminate()
    return FAILED if worker.exitcode == FAILED else FINE


def _check_request(bundles: list[Path], reading: ReadOptions) -> None:
    from importlib.metadata import distributions

    if not any(found.version.startswith("2.") for found in distributions(name="mcp")):
        raise PcmklogError("This command needs an extra: pip install 'pcmklog[assistant]'.")
    if reading.show_secrets:
        raise PcmklogError("--show-secrets cannot be used with serve.")
    if Path("-") in bundles:
        raise PcmklogError("Standard input carries the protocol, so name the bundle as a file or folder.")
    if missing := next((path for path in bundles if not path.exists()), None):
        raise PcmklogError(f"{missing} does not exist.")
