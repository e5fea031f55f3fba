"""Find out whether the compiled libraries run on this processor, before one of them ends in "Illegal instruction".

The wheels of DuckDB 2 need x86-64-v3, and those of NumPy 2.4 and hyperscan 0.8 need x86-64-v2.  The extra `old-cpu`
installs releases that need neither, and the offline archive has these in a folder of their own.  This module imports
nothing of ours.
"""

import ctypes
import os
import signal
import sys
from pathlib import Path

OLD_CPU_FOLDER = "lib/old-cpu"
"""Below the prefix of the offline archive's Python."""
REFUSAL = (
    "This processor lacks AVX2 or another part of x86-64-v3, and the installed DuckDB, NumPy or hyperscan cannot run "
    "on it: install pcmklog with `pipx install --force --python python3.14 '.[old-cpu]'`, use its offline archive, "
    "or give a virtual machine the processor model of its host."
)
EBX, ECX = 1, 2
V3_FEATURES = {
    "fma": (0, ECX, 12), "movbe": (0, ECX, 22), "f16c": (0, ECX, 29),
    "bmi1": (1, EBX, 3), "avx2": (1, EBX, 5), "bmi2": (1, EBX, 8), "abm": (2, ECX, 5),
}  # fmt: skip
"""By their name in /proc/cpuinfo: leaf, register and bit in glibc's <bits/platform/x86.h>."""


class FeatureLeaf(ctypes.Structure):
    """`struct cpuid_feature` of glibc: the registers of one CPUID leaf, and those of their bits that can be used."""

    _fields_ = (("present", ctypes.c_uint * 4), ("active", ctypes.c_uint * 4))


def prepare_libraries() -> None:
    """Choose libraries that run on this processor; if there are none, say so and exit with status 2."""
    if sys.platform != "linux" or os.uname().machine != "x86_64" or has_v3_features():
        return
    if (folder := Path(sys.prefix, OLD_CPU_FOLDER)).is_dir():
        sys.path.insert(0, str(folder))
    elif do_libraries_crash():
        sys.stderr.write(f"pcmklog: error: {REFUSAL}\n")
        raise SystemExit(2)


def has_v3_features() -> bool:
    """Return whether the processor is known to have x86-64-v3.

    glibc 2.33 and later is asked first, because /proc/cpuinfo describes the host even where an emulator runs us.
    """
    try:
        find_leaf = ctypes.CDLL(None)["__x86_get_cpuid_feature_leaf"]  # behind CPU_FEATURE_ACTIVE, <sys/platform/x86.h>
    except AttributeError, OSError:
        return V3_FEATURES.keys() <= _read_cpu_flags()
    find_leaf.restype = ctypes.POINTER(FeatureLeaf)
    return all(find_leaf(leaf).contents.active[register] >> bit & 1 for leaf, register, bit in V3_FEATURES.values())


def _read_cpu_flags() -> set[str]:
    try:
        with Path("/proc/cpuinfo").open(encoding="ascii", errors="replace") as lines:
            return set(next((line for line in lines if line.startswith("flags")), "").split())
    except OSError:
        return set()


def do_libraries_crash() -> bool:
    """Try the libraries in a child process: their versions do not tell for which processor they were built."""
    try:
        if child := os.fork():
            return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == signal.SIGILL
    except OSError:
        return False
    try:
        # With a handler the crash leaves no core dump and no line in the kernel's log, which may be a cluster node's.
        libc = ctypes.CDLL(None)
        libc.signal(int(signal.SIGILL), libc["_exit"])  # its argument, the number of the signal, is the exit status
        import duckdb  # noqa: PLC0415 - only the child may import them
        import hyperscan  # noqa: PLC0415
        import numpy as np  # noqa: PLC0415

        np.sum(duckdb.connect().execute("select 1").fetchall())
        hyperscan.Database().compile(expressions=[b"pcmklog"], ids=[0], literal=True)
    finally:
        os._exit(0)
