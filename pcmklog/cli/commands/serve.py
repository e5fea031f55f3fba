"""`pcmklog serve`: a bundle as tools for an assistant."""

from dataclasses import replace
from importlib.util import find_spec

from pcmklog.cli.app import FINE, app, prepare_analysis, report_errors
from pcmklog.cli.options import BundleArgument, ReadOptions, expand_option_groups
from pcmklog.model import PcmklogError


@app.command()
@expand_option_groups
def serve(bundles: BundleArgument, *, reading: ReadOptions) -> int:
    """Serve a bundle by the Model Context Protocol.

    Exit status: 0 done, 2 an option is wrong.
    """
    with report_errors(debug=reading.debug):
        if not find_spec("mcp"):
            raise PcmklogError("This command needs an extra: pip install 'pcmklog[assistant]'.")
        if reading.show_secrets:
            raise PcmklogError("--show-secrets cannot be used with serve.")
        from multiprocessing import get_context

        from pcmklog.cli.serve.server import run_server
        from pcmklog.cli.serve.worker import answer_calls

        context = get_context("fork")
        ours, theirs = context.Pipe()
        with prepare_analysis(replace(reading, quiet=True), bundles) as options:
            worker = context.Process(target=answer_calls, args=(theirs, ours, bundles, options, reading.names))
        worker.start()
        theirs.close()
        try:
            run_server(ours)
        finally:
            ours.close()
            worker.join(1)
            worker.terminate()
        return FINE
