"""The ways in which people collect a bundle."""

import bz2
import gzip
import lzma
import shutil
import tarfile
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Literal

from tools.lab import supportconfig
from tools.lab.machine import LabError
from tools.lab.node import Node

Collector = Literal["tar", "crm_report", "crmsh", "pcs", "sos", "supportconfig"]

LARGEST_SAMPLE_BYTES = 400_000
TAR_FOLDERS = ("var/log", "etc/corosync", "var/lib/pacemaker/cib", "var/lib/pacemaker/pengine")
TAR_LEAVES_OUT = ("journal", "authkey", "?tmp", "wtmp.db", "lastlog", "faillog", "private", "eipp.log.xz")
REPORT_COMMANDS = {
    "crm_report": "crm_report --from '{since}' --nodes '{nodes}' --user root --dest /var/tmp/out/{name}",
    "crmsh": "crm report -f '{since}' -n '{nodes}' /var/tmp/out/{name}",
    "pcs": "pcs cluster report --from '{since}' /var/tmp/out/{name}",
}
SOS_COMMAND = "sos report --batch --tmp-dir /var/tmp/out --only-plugins pacemaker,corosync,logs,date,host,networking"


def pack_folders(nodes: Sequence[Node], name: str, also: Sequence[str], work: Path, out: Path) -> list[Path]:
    """Pack the logs and the cluster's files of all nodes, on or off, as NODE/var/log/..."""
    for node in nodes:
        for path in (*TAR_FOLDERS, *(path.lstrip("/") for path in also)):
            source, target = node.upper / path, work / name / node.hostname / path
            if source.is_dir():
                shutil.copytree(source, target, symlinks=True, ignore=list_left_out, dirs_exist_ok=True)
            elif source.is_file():
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(source, target)
    bundle = out / f"{name}.tar.xz"
    with tarfile.open(bundle, "w:xz") as archive:
        archive.add(work / name, name)
    shutil.rmtree(work / name)
    return [bundle]


def list_left_out(folder: str, names: list[str]) -> list[str]:
    """Return the files that nobody would send, and the overlay's marks for deleted ones."""
    paths = [Path(folder, name) for name in names]
    return [path.name for path in paths if path.is_char_device() or any(map(path.match, TAR_LEAVES_OUT))]


def run_report(tool: str, node: Node, members: Sequence[Node], name: str, since: float, out: Path) -> list[Path]:
    """Run a collector that gathers all nodes from one."""
    local_time = node.run(f"date --date=@{since:.0f} '+%F %T'").strip()
    command = REPORT_COMMANDS[tool].format(since=local_time, nodes=" ".join(one.name for one in members), name=name)
    return [fetch_result(node, command, out)]


def run_sos(nodes: Sequence[Node], out: Path, more_plugins: Sequence[str] = ()) -> list[Path]:
    """Make an sosreport on each node that is on."""
    command = ",".join([SOS_COMMAND, *more_plugins])
    return [fetch_result(node, command, out) for node in nodes if node.pid]


def run_supportconfig(nodes: Sequence[Node], out: Path) -> list[Path]:
    """Make an archive in the format of SUSE's supportconfig on each node that is on."""
    return [fetch_result(node, supportconfig.build_script(), out) for node in nodes if node.pid]


def fetch_result(node: Node, command: str, out: Path) -> Path:
    """Run a collector in a node, and copy the archive that it wrote."""
    time.sleep(1)  # collectors leave out the lines of their own second
    done = node.try_run(f"rm -rf /var/tmp/out; mkdir /var/tmp/out; cd /var/tmp/out; {command}")
    for archive in sorted((node.upper / "var/tmp/out").iterdir()):
        if archive.suffix == ".txz" or (".tar" in archive.name and archive.suffix not in {".md5", ".sha256"}):
            return copy_archive(archive, out)
    raise LabError(f"{node.name}: `{command}` made no archive: {done.stdout[-800:]}")


def copy_archive(archive: Path, out: Path) -> Path:
    """Copy an archive. One that is too large for a sample is compressed anew with xz."""
    data, name = archive.read_bytes(), archive.name
    if len(data) >= LARGEST_SAMPLE_BYTES and archive.suffix in {".gz", ".bz2"}:
        plain = gzip.decompress(data) if archive.suffix == ".gz" else bz2.decompress(data)
        data, name = lzma.compress(plain), archive.with_suffix(".xz").name
    (out / name).write_bytes(data)
    return out / name
