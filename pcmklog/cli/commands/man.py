"""`pcmklog man`: the manual page."""

import sys
from contextlib import suppress

import typer

from pcmklog.cli.app import FINE, app
from pcmklog.cli.terminal import write_stdout


@app.command(is_plain=True)
def man() -> int:
    """Show the manual page.

    If the output is not a terminal, this command prints the roff source of the page. To install the page, run:

    pcmklog man > /usr/local/share/man/man1/pcmklog.1
    """
    from pcmklog.cli import list_command_names, load_commands
    from pcmklog.cli.manual import render_man_page

    load_commands(list_command_names())
    source = render_man_page(typer.main.get_command(app))
    if sys.stdout.isatty():
        import subprocess

        with suppress(FileNotFoundError):
            return subprocess.run(["man", "-l", "-"], input=source.encode(), check=False).returncode  # noqa: S607
    write_stdout(source)
    return FINE
