"""The storage of a node as the collectors listed it, which is at the time of the collection.

Source: the plugins block, multipath, memory, nfs, filesys and process of sos.
"""

from collections.abc import Collection, Iterator
from itertools import chain

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_arguments
from pcmklog.model import Line
from pcmklog.parsers.inventory import storage
from pcmklog.parsers.inventory.storage import BlockDevice, MultipathMap, PathUse
from pcmklog.parsers.inventory.system import Mount, parse_mounts
from pcmklog.parsers.inventory.usage import parse_mounted_devices
from pcmklog.state.host.boots.unit_order import FSTAB
from pcmklog.state.host.collected.inventory import MOUNTS
from pcmklog.state.host.collected.outputs import CommandOutput, NumberedLines, read_node_outputs
from pcmklog.state.host.commands.mounts import MountEntry, parse_fstab_line
from pcmklog.state.host.measurements.space import DF
from pcmklog.store import Store

BLOCK_DEVICES = CommandOutput.named("lsblk")
MAPS = CommandOutput.named(r"multipath(?: v\d)? ll?")
MULTIPATH_SETTINGS = (
    (CommandOutput.named("multipathd (?:k )?show config$"),),
    (CommandOutput.named("multipath t"),),
    (CommandOutput.copied("/etc/multipath.conf"), CommandOutput(compile_lazily(r"etc/multipath/conf\.d/[^/]+\.conf$"))),
)
"""The best source first: only the commands show what is built in for an array."""
USES = {
    "loop": CommandOutput.named("losetup"),
    "swap": CommandOutput.named("swaps", "swapon"),
    "export": CommandOutput.named("exportfs", "etab$", "exports$"),
    "process": CommandOutput.named("lsof"),
}


def list_block_devices(store: Store, node: str, maps: Collection[str] = ()) -> list[BlockDevice]:
    """Return the block devices, each with those below it; `maps` are known to be multipath maps."""
    return [*storage.parse_block_devices(_read_lines(store, node, BLOCK_DEVICES), maps)]


def list_multipath_maps(store: Store, node: str) -> list[MultipathMap]:
    """Return the multipath maps."""
    return [*storage.parse_multipath_maps(_read_lines(store, node, MAPS))]


def list_multipath_sections(store: Store, node: str) -> list[storage.Section]:
    """Return the sections of multipath's configuration."""
    texts = (chain.from_iterable(_read_lines(store, node, one) for one in source) for source in MULTIPATH_SETTINGS)
    return next(filter(None, ([*storage.parse_sections([*lines])] for lines in texts)), [])


def list_mounts(store: Store, node: str) -> list[Mount]:
    """Return the mounted file systems."""
    return [*parse_mounts(_read_lines(store, node, MOUNTS))]


def list_mounted_devices(store: Store, node: str) -> list[tuple[str, str]]:
    """Return each device with its mount point, from the mount table and from `df`; nothing if neither was collected."""
    pairs = [(mount.device, mount.path) for mount in list_mounts(store, node)]
    pairs += (pair for lines in read_node_outputs(store, node, DF) for pair in parse_mounted_devices(lines))
    return [*dict.fromkeys(pairs)]


@once_per_arguments
def list_path_uses(store: Store, node: str, kind: str) -> list[PathUse]:
    """Return the loop devices, swap areas, exports or open files."""
    return [*storage.parse_path_uses(kind, _read_lines(store, node, USES[kind]))]


def list_boot_mounts(store: Store, node: str) -> Iterator[tuple[Line, MountEntry]]:
    """Yield the lines of /etc/fstab that a boot mounts."""
    for proof, text in _read_lines(store, node, FSTAB):
        entry = parse_fstab_line(text.partition("#")[0])
        if entry.type and "noauto" not in entry.options:
            yield proof, entry


def _read_lines(store: Store, node: str, output: CommandOutput) -> NumberedLines:
    return [*chain.from_iterable(read_node_outputs(store, node, output))]
