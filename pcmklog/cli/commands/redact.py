"""`pcmklog redact`: a bundle without the names and secrets of its owner."""

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pcmklog.cli.app import app, prepare_analysis, print_remark, warn_of_kept_cluster
from pcmklog.cli.options import BundleArgument, ReadOptions
from pcmklog.cli.outputs import list_input_paths, protect_inputs
from pcmklog.cli.terminal import CLOSED, write_stdout
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.report.privacy.copy.archive import CopyResult
    from pcmklog.report.privacy.redaction import Redaction

COUNTED_KINDS = ("node", "host", "cluster", "resource", "user", "account", "domain", "address", "id")
MAX_LISTED = 20


@app.command()
def redact(
    bundles: BundleArgument,
    *,
    output: Annotated[
        Path,
        typer.Option("--output", "-o", metavar="FILE", help="Archive to write: .tar, .tar.gz, .tar.bz2 or .tar.xz."),
    ],
    reading: ReadOptions,
) -> None:
    """Write a copy of a bundle without names and passwords.

    Example: pcmklog redact customer.tar.xz -o clean.tar.gz

    Host, cluster, resource and user names, domains, email and network addresses, and serial numbers are replaced with
    pseudonyms such as node1 and 192.0.2.1, consistently in all files. Passwords and keys are hidden. The copy contains
    only logs, cluster configuration and status output, and produces the same findings. Omitted files are listed. BUNDLE
    cannot be a saved database.

    Check the copy before you send it, because a name in free text is recognised only by its form or position.

    Exit status: 0 on success, 2 if the bundle cannot be read or copied.
    """
    from pcmklog.analyze import load
    from pcmklog.database.saved import is_saved_database
    from pcmklog.privacy import standins
    from pcmklog.report.privacy.copy import archive
    from pcmklog.report.privacy.redaction import Redaction
    from pcmklog.store import Store

    archive.choose_tar_mode(output)
    if any(is_saved_database(path) for path in bundles):
        raise PcmklogError("A saved database cannot be redacted: name the bundle that it was made from.")
    _check_paths(bundles, output, reading)
    with standins.lock_map(reading.names, None if reading.quiet else print_remark):
        known = standins.load(reading.names)
        known.on_kept_cluster = warn_of_kept_cluster
        with prepare_analysis(replace(reading, redact=False, names=None)) as options:
            store = Store()
            arguments = options["progress"], options["messages"], options["given"], options["jobs"]
            redaction = Redaction(store, known, load(bundles, store, *arguments).name)
            result = archive.write_redacted_copy(bundles, output, redaction, reading.names)
    if result.unread:
        print_remark(f"warning: {result.unread}")
    if not reading.quiet and not CLOSED:
        write_stdout(_format_summary(output, result, redaction))


def _check_paths(bundles: Sequence[Path], output: Path, reading: ReadOptions) -> None:
    """Raise PcmklogError if the input cannot be read twice, or if the copy or the map would change it."""
    from pcmklog.bundle.machine import is_machine_root
    from pcmklog.bundle.pipes import is_pipe

    map_path = reading.names
    protect_inputs(output, list_input_paths(bundles, reading))
    protect_inputs(map_path, bundles)
    if map_path and os.path.realpath(map_path) == os.path.realpath(output):
        raise PcmklogError(f"{output} cannot be both the copy and the map: name two files.")
    for bundle in bundles:
        if (str(bundle) == "-" or bundle.exists()) and is_pipe(bundle):
            raise PcmklogError("A pipe cannot be redacted, because the input is read twice: save it to a file first.")
        for target, role in ((output, "copy"), (map_path, "map")):
            # Of a machine's root folder only the logs and the configuration are input.
            if target and bundle.resolve() in Path(os.path.realpath(target)).parents and not is_machine_root(bundle):
                raise PcmklogError(f"{target} is inside the bundle {bundle}: name a file outside it for the {role}.")


def _format_summary(output: Path, result: CopyResult, redaction: Redaction) -> str:
    from pcmklog.bundle.unread import COPY_LISTING
    from pcmklog.report.privacy.copy.archive import format_omissions
    from pcmklog.report.wording import flatten_text

    known = redaction.standins.known
    replaced = ", ".join(f"{len(known[kind])} {kind}" for kind in COUNTED_KINDS if known[kind])
    lines = [f"Redacted bundle: {output} ({_count_files(result.copied)})", f"Replaced: {replaced or 'no names'}"]
    if result.left_out:
        lines.append(f"Left out: {_count_files(len(result.left_out))}, listed in {COPY_LISTING} in the copy")
        lines += format_omissions((reason, flatten_text(name)) for reason, name in result.left_out[:MAX_LISTED])
        if len(result.left_out) > MAX_LISTED:
            lines.append(f"  and {len(result.left_out) - MAX_LISTED} more")
    if result.foreign:
        lines.append("Check before you send it: these logs of other programs may hold data of your application")
        lines += (f"  {flatten_text(name)}" for name in result.foreign[:MAX_LISTED])
        if len(result.foreign) > MAX_LISTED:
            lines.append(f"  and {len(result.foreign) - MAX_LISTED} more")
    if redaction.kept:
        lines.append(f"Not replaced, because they are ordinary words of log lines: {', '.join(redaction.kept)}")
    return "\n".join(lines) + "\n"


def _count_files(count: int) -> str:
    return "1 file" if count == 1 else f"{count} files"
