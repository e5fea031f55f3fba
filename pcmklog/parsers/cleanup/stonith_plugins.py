"""The fencing plugins of cluster-glue add their device to their name; without it they are known programs.

Nov  2 10:15:01 alpha external/ipmi(st-beta)[2112]: ERROR: ipmitool not installed
"""

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily

PLUGINS = packaged.table("pcmklog.parsers.software", "log_names.toml")["tools"]["stonith_plugins"]
MARKS = tuple(f"{name}(".encode() for name in PLUGINS)
DEVICE = compile_lazily(rb"(external/[\w-]+)\([\w.:-]+\)(?=\[\d+\]:)")


def clean(block: bytes) -> bytes:
    """Remove the device from the name of the program."""
    return DEVICE.sub(rb"\1", block) if b"external/" in block else block
