"""Searches a bundle for the traces of the injected faults."""

import bz2
import gzip
import io
import lzma
import re
import tarfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path, PurePath

from tools.score.cases import ScoreError
from tools.score.trials.episodes import Episode, Fault
from tools.score.trials.record import Record

ARCHIVE = re.compile(r"\.(tar(\.\w+)?|tgz)$")
SETTINGS = re.compile(r"(^|/)etc/|\.conf$|/cib\.xml$")
CONSOLE, NUMBER = re.compile("console|dmesg"), re.compile(r"[\d ]+")
UNPACK: dict[str, Callable[[bytes], bytes]] = {".gz": gzip.decompress, ".bz2": bz2.decompress, ".xz": lzma.decompress}

File = tuple[str, str]  # its name and text


def read_files(paths: Iterable[Path]) -> Iterator[File]:
    """Yield the text files of folders and archives."""
    for top in paths:
        inside = (one for one in sorted(top.rglob("*")) if one.is_file() and not one.is_symlink())
        for path in inside if top.is_dir() else [top]:
            try:
                yield from _unpack(str(path.relative_to(top.parent)), path.read_bytes())
            except (OSError, EOFError, tarfile.TarError, lzma.LZMAError) as error:
                raise ScoreError(f"cannot read {path}: {str(error).splitlines()[0]}") from error


def find_traces(record: Record, episodes: Sequence[Episode], files: Iterable[File]) -> dict[Fault, str]:
    """Return a line, with its place, for each fault that left one before its repair."""
    found: dict[Fault, str] = {}
    for name, text in files if episodes else ():
        for number, line, faults in _list_lines(record, episodes, name, text):
            for fault in faults:
                if fault not in found and any(re.search(one, line, re.IGNORECASE) for one in fault.traces):
                    found[fault] = f"{name}:{number}: {line.strip()}"
    return found


def _unpack(name: str, content: bytes) -> Iterator[File]:
    if ARCHIVE.search(name):
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            for member in archive:
                if member.isfile() and (file := archive.extractfile(member)):
                    yield from _unpack(member.name, file.read())
    elif "/pengine/" not in name:  # a reset leaves broken scheduler inputs
        content = UNPACK.get(PurePath(name).suffix, bytes)(content)
        if b"\0" not in content.lstrip(b"\0")[:64]:
            yield name, content.decode(errors="replace")


def _list_lines(
    record: Record, episodes: Sequence[Episode], name: str, text: str
) -> Iterator[tuple[int, str, list[Fault]]]:
    """Yield the numbered lines of a file, each with the faults that can have written it."""
    lines = enumerate(text.split("\n"), 1)
    if name.endswith("_history") or SETTINGS.search(name):
        faults = [fault for episode in episodes for fault in episode.faults if _may_write(fault, name)]
        yield from ((number, line, faults) for number, line in lines if not line.lstrip().startswith("#"))
        return
    is_console = CONSOLE.search(name)  # its lines may have only the uptime
    faults = [fault for episode in episodes for fault in episode.faults if is_console and _may_write(fault, name)]
    usual = set()  # what a healthy startup logs is no trace, whatever it matches
    for number, line in lines:
        if at := record.calendar.read_line_time(line):  # else it continues the line before
            faults = next((one.faults for one in episodes if one.began - 1 <= at < one.asked), [])
        if at and at < record.episodes[0].span.since:
            usual.add(NUMBER.sub("", line))
        elif faults and NUMBER.sub("", line) not in usual:
            yield number, line, faults


def _may_write(fault: Fault, name: str) -> bool:
    """Return whether a match in a file without times is a trace: a name such as "killed" stands in many settings."""
    acts = [act for act in fault.acts if act.role == "inject"]
    if name.endswith("_history"):
        return any(act.way == "shell" for act in acts)
    return fault.traces != fault.names or any(f"/{PurePath(name).name}" in act.command for act in acts)
