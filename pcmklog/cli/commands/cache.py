"""`pcmklog cache`: the analyses that are kept for further commands."""

import time
from typing import Annotated, Literal

import typer

from pcmklog.cli.app import app
from pcmklog.cli.terminal import write_stdout
from pcmklog.model import PcmklogError

Action = Literal["list", "clear"]


@app.command()
def cache(
    action: Annotated[Action, typer.Argument(metavar="[list|clear]", hidden=True)] = "list",
) -> None:
    """List or clear the cached bundles.

    pcmklog caches the logs of a bundle so that later commands run faster. The cached logs still contain their
    passwords, and only your account can read them. The cache is limited to 2 GiB. When a bundle has not been used for
    two days, the next run of pcmklog deletes its cached logs.

    To delete everything now, run `pcmklog cache clear`. To turn the cache off, use --no-cache, set PCMKLOG_NO_CACHE=1,
    or put `no-cache = true` into the configuration file.

    Exit status: 0 on success, 2 if a cached file cannot be deleted.
    """
    from pcmklog.query.cache.folder import list_entries, list_remains, open_folder, remove_entry
    from pcmklog.report.wording import flatten_text, format_count

    folder = open_folder()
    entries, remains = (list_entries(folder), list_remains(folder)) if folder else ([], [])
    if not (entries or remains):
        write_stdout("No bundle is cached.\n")
        return
    megabytes = sum(entry.size for entry in entries) / 1e6
    parts = [f"{format_count(len(entries), 'bundle')}, {megabytes:.1f} MB,"] if entries else []
    parts += [f"the logs of {format_count(len(remains), 'unfinished run')}"] if remains else []
    total = f"{' and '.join(parts)} in {folder}"
    if action == "clear":
        paths = [*(entry.path for entry in entries), *remains]
        for path in paths:
            remove_entry(path)
        if left := next((path for path in paths if path.exists()), None):
            raise PcmklogError(f"{left} cannot be deleted.")
        write_stdout(f"Deleted {total}\n")
        return
    if entries:
        write_stdout(f"{'last used':16}  {'MB':>7}  bundle\n")
    for entry in entries:
        used, inputs = time.strftime("%Y-%m-%d %H:%M", time.localtime(entry.used)), ", ".join(entry.read_inputs())
        write_stdout(f"{used}  {entry.size / 1e6:7.1f}  {flatten_text(inputs) or '(damaged)'}\n")
    write_stdout(f"{total}\n")
