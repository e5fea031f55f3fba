"""Divide a folder into bundles, by the names in it.

A folder with logs is a node, a folder of nodes is a case, and a folder with archives or several cases is divided.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from pathlib import PurePosixPath

from pcmklog.bundle.files import LOG_OR_CONFIG, SCHEDULER_INPUT
from pcmklog.bundle.kinds import NAMES, detect_bundle_kind
from pcmklog.bundle.names import is_os_metadata
from pcmklog.common.lazy_regex import compile_lazily

NOTES_SUFFIX = ".notes.md"
COMPRESSED = (".gz", ".bz2", ".xz", ".zst")
CONTAINERS = (".tar", ".tgz", ".tbz", ".tbz2", ".txz", ".tzst", ".zip", ".7z", ".rar")
CLUSTER_LOG = compile_lazily(
    r"(?:messages|syslog|ha-log|ha-debug|cluster-log|(?:corosync|pacemaker|daemon)\.log|journal\w*\.(?:log|txt))(?:[.-].*)?"
)
CLUSTER_CONFIG = frozenset({"cib.xml", "corosync.conf", "cluster.conf", "ha.cf"})
SYSTEM_FOLDERS = (("var", "log"), ("etc", "corosync"), ("etc", "cluster"))
NODE_PART = compile_lazily(
    r"(?i)var|etc|lib|logs?|conf|configs?|corosync|pacemaker|pengine|pe-inputs|cib|journal|blackbox"
)
"""Names of folders and archives that are neither a node nor a case."""
NODE_NAME = compile_lazily(r"(?i)(?:node|host|server)[-_ ]?(?:\d+|[a-z])")
CASE_NAME = compile_lazily(r"(?i)\d+|\d{4,}[-_ ][a-z].*|(?:case|ticket|incident|bug)[-_ #]?\d.*")


class FolderKind(Enum):
    """What a folder holds."""

    NO_LOGS = auto()
    TEXTS = auto()  # files that may be logs
    NODE = auto()
    CASE = auto()
    BUNDLES = auto()


@dataclass
class Folder:
    """A folder with the names in it; `archives` are among its `files`, and `copies` are such archives, unpacked."""

    path: str
    files: set[str] = field(default_factory=set)
    folders: dict[str, Folder] = field(default_factory=dict)
    archives: set[str] = field(default_factory=set)
    copies: list[Folder] = field(default_factory=list)
    kind: FolderKind = FolderKind.NO_LOGS

    @property
    def name(self) -> str:
        return self.path.rpartition("/")[2]

    def select(self, *kinds: FolderKind) -> list[Folder]:
        """Return the subfolders of some kinds."""
        return [folder for folder in self.folders.values() if folder.kind in kinds]


@dataclass
class FolderContents:
    """The paths of each bundle in a folder, and what belongs to none."""

    bundles: list[list[str]] = field(default_factory=list)
    others: list[str] = field(default_factory=list)


def divide_folder(root: str, paths: Iterable[str], is_tar: Callable[[str], bool], *, by_folder: bool) -> FolderContents:
    """Return the bundles among the files below `root`; `is_tar` looks into a compressed file with an unclear name."""
    top = _build_tree(root, paths)
    top.kind = _classify_folder(top, is_tar)
    if top.kind is not FolderKind.BUNDLES:
        return FolderContents([[root]])
    contents = FolderContents()
    _collect_bundles(top, contents, by_folder=by_folder)
    return FolderContents(sorted(contents.bundles), sorted(contents.others))


def strip_packing(name: str) -> str:
    """Return a name or path without the suffixes of archives and compressions.

    >>> strip_packing("4711.tar.XZ"), strip_packing("messages.1.gz")
    ('4711', 'messages.1')
    """
    while name.lower().endswith(COMPRESSED + CONTAINERS):
        name = name.rpartition(".")[0]
    return name


def is_log_name(path: str) -> bool:
    """Return whether a file is named like a log of a cluster node, or like any compressed log."""
    name = PurePosixPath(path).name
    plain = strip_packing(name)
    return bool(CLUSTER_LOG.fullmatch(plain) or (plain != name and LOG_OR_CONFIG.search(plain)))


def _build_tree(root: str, paths: Iterable[str]) -> Folder:
    top = Folder(root.rstrip("/"))
    for path in paths:
        relative = path.removeprefix(f"{top.path}/")
        *parents, name = relative.split("/")
        if not name or is_os_metadata(relative):  # object stores list folders as empty names
            continue
        folder = top
        for parent in parents:
            if parent not in folder.folders:
                folder.folders[parent] = Folder(f"{folder.path}/{parent}")
            folder = folder.folders[parent]
        folder.files.add(name)
    return top


def _classify_folder(folder: Folder, is_tar: Callable[[str], bool]) -> FolderKind:
    """Return the kind of a folder, and record its archives and the kinds of its subfolders."""
    folder.archives = {name for name in folder.files if _is_archive(f"{folder.path}/{name}", is_tar)}
    if _has_logs(folder):
        folder.archives = {name for name in folder.archives if not NODE_PART.fullmatch(strip_packing(name))}
    if _is_host_report(folder) or (not folder.archives and _is_system_root(folder)):
        return FolderKind.NODE
    packed = set(map(strip_packing, folder.archives))
    for name, child in [*folder.folders.items()]:
        child.kind = _apply_name(folder, name, _classify_folder(child, is_tar))
        if name in packed and child.kind is not FolderKind.BUNDLES:
            folder.copies.append(folder.folders.pop(name))
    return FolderKind.BUNDLES if _has_separate_bundles(folder) else _classify_bundle(folder)


def _is_archive(path: str, is_tar: Callable[[str], bool]) -> bool:
    name = path.rpartition("/")[2].lower()
    if not name.endswith(COMPRESSED):
        return name.endswith(CONTAINERS)
    if name.rpartition(".")[0].endswith(CONTAINERS):
        return True
    return not SCHEDULER_INPUT.search(name) and not CLUSTER_LOG.fullmatch(name) and is_tar(path)


def _has_logs(folder: Folder) -> bool:
    return any(map(CLUSTER_LOG.fullmatch, folder.files - folder.archives))


def _is_host_report(folder: Folder) -> bool:
    """Return whether a folder is an unpacked sosreport or supportconfig."""
    return "sos_commands" in folder.folders or "basic-environment.txt" in folder.files


def _is_system_root(folder: Folder) -> bool:
    """Return whether a folder is a copy of a host's files, in which anything may lie."""
    return any(
        first in folder.folders and all(name in folder.folders[first].folders for name in rest)
        for first, *rest in SYSTEM_FOLDERS
    )


def _apply_name(parent: Folder, name: str, kind: FolderKind) -> FolderKind:
    """Correct the kind of a subfolder by its name, or by the notes beside it."""
    if kind in (FolderKind.NO_LOGS, FolderKind.BUNDLES):
        return kind
    if CASE_NAME.fullmatch(name) or name + NOTES_SUFFIX in parent.files:
        return FolderKind.CASE
    return FolderKind.NODE if NODE_NAME.fullmatch(name) else kind


def _select_named(folder: Folder, kind: FolderKind) -> list[Folder]:
    return [child for child in folder.select(kind) if not NODE_PART.fullmatch(child.name)]


def _is_report(folder: Folder) -> bool:
    return detect_bundle_kind(NAMES & folder.files) != "logs"


def _has_separate_bundles(folder: Folder) -> bool:
    cases = _select_named(folder, FolderKind.CASE)
    if _is_report(folder) and not cases:
        return False
    if folder.archives or folder.select(FolderKind.BUNDLES):
        return True
    if any(CASE_NAME.fullmatch(case.name) or case.name + NOTES_SUFFIX in folder.files for case in cases):
        return True
    return bool(cases) and len(folder.select(FolderKind.CASE)) + len(_select_named(folder, FolderKind.NODE)) > 1


def _classify_bundle(folder: Folder) -> FolderKind:
    """Return the kind of a folder whose files belong together."""
    nodes = _select_named(folder, FolderKind.NODE)
    if folder.select(FolderKind.CASE) or len(nodes) > 1:
        return FolderKind.CASE
    if nodes and not _has_logs(folder):
        is_named_for_host = nodes[0].name.startswith((f"sosreport-{folder.name}-", f"scc_{folder.name}_"))
        return FolderKind.NODE if is_named_for_host else FolderKind.CASE
    if _has_logs(folder) or _is_report(folder) or CLUSTER_CONFIG & folder.files or folder.select(FolderKind.NODE):
        return FolderKind.NODE
    names = map(strip_packing, folder.files)
    if folder.select(FolderKind.TEXTS) or any(LOG_OR_CONFIG.search(name) or name.endswith(".txt") for name in names):
        return FolderKind.TEXTS
    return FolderKind.NO_LOGS


def _collect_bundles(folder: Folder, contents: FolderContents, *, by_folder: bool) -> None:
    archives = sorted(f"{folder.path}/{name}" for name in folder.archives)
    nodes = sorted(child.path for child in folder.select(FolderKind.NODE))
    if by_folder and archives:
        contents.bundles.append(archives + nodes)
    elif nodes and CASE_NAME.fullmatch(folder.name):
        contents.bundles += [nodes, *([path] for path in archives)]
    else:
        contents.bundles += ([path] for path in archives + nodes)
    contents.bundles += ([child.path] for child in folder.select(FolderKind.CASE, FolderKind.TEXTS))
    contents.others += (f"{folder.path}/{name}" for name in folder.files - folder.archives)
    contents.others += (f"{child.path}/" for child in folder.copies)
    for child in folder.select(FolderKind.NO_LOGS):
        contents.others += _list_files(child)
    for child in folder.select(FolderKind.BUNDLES):
        _collect_bundles(child, contents, by_folder=by_folder)


def _list_files(folder: Folder) -> Iterator[str]:
    yield from (f"{folder.path}/{name}" for name in folder.files)
    for child in folder.folders.values():
        yield from _list_files(child)
