"""The bundle of a cluster of guests: logs, settings, and listings of the storage."""

import re
import shlex
import shutil
import tomllib
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tools.lab.guest import ext4
from tools.lab.guest.node import Guest
from tools.lab.machine import FILES, call, read_if_there

CONTENT = tomllib.loads((FILES / "guest/bundle.toml").read_text())
CONSOLE = "console"


def pack_guests(guests: Sequence[Guest], also: Sequence[str], folder: Path, out: Path) -> Path:
    """Gather the files of all guests, on or off, in a scratch folder, and pack it."""
    folder.mkdir()
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda guest: gather_files(guest, also, folder / guest.name), guests))
    bundle = out / f"{folder.name}.tar.xz"
    excluded = [f"--exclude={pattern}" for pattern in CONTENT["left_out"]]
    call("tar", "-cJf", bundle, "--sort=name", "--numeric-owner", *excluded, "-C", folder.parent, folder.name)
    shutil.rmtree(folder)
    return bundle


def gather_files(guest: Guest, also: Sequence[str], folder: Path) -> None:
    """Copy the files of one guest into a new folder. One that is off has no listings."""
    paths = [*CONTENT["paths"], *(path.lstrip("/") for path in also if path != CONSOLE)]
    if guest.pid:
        guest.run(build_script(guest.name, paths))
        (guest.mailbox / "bundle").rename(folder)
        call("tar", "-xf", folder / "files.tar", "-C", folder)
        (folder / "files.tar").unlink()
    else:
        ext4.read_files(guest.system_disk, paths, folder)
    if CONSOLE in also:  # the lines without a time are about the machine that the lab runs on
        lines = read_if_there(guest.console).splitlines(keepends=True)
        (folder / "console.log").write_text("".join(line for line in lines if line.startswith("[")))


def build_script(node: str, paths: Sequence[str]) -> str:
    """Return the commands that put the listings and files.tar into the folder `bundle` of a guest's mailbox."""
    folder = f"/run/pdu/guests/{node}/bundle"
    lines = ["set +e", f"mkdir -p {folder}/{{proc,sos_commands/{{{','.join(CONTENT['listings'])}}}}}", f"cd {folder}"]
    lines += ["journalctl --sync", f"tar -cSf files.tar -b 512 --ignore-failed-read -C / {shlex.join(paths)}"]
    lines += [f'[ -e /{path} ] && echo "$(</{path})" > {path}' for path in CONTENT["proc"]]
    for plugin, listing in CONTENT["listings"].items():
        for command in listing["commands"]:
            file = f"sos_commands/{plugin}/{name_listing(command)}"
            lines.append(f"[ -e {listing.get('needs', '/')} ] && timeout -s KILL 30 {command} &> {file}")
    return "\n".join([*lines, "[ -s files.tar ]"])


def name_listing(command: str) -> str:
    """Return the name under which sos keeps the output of a command."""
    return re.sub(r"[^\w./-]+", "_", command).replace("/", ".").strip("._-")
