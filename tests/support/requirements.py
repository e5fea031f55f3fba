"""Find the programs and libraries that some tests need beside Python."""

import ctypes.util
import shutil
from functools import cache

PROGRAM_NAMES = {"chromium": ("chromium", "chromium-browser", "google-chrome")}


@cache
def find_tool(name):
    """Return where a program or a library (`lib...`) is, or None."""
    if name.startswith("lib"):
        return ctypes.util.find_library(name.removeprefix("lib"))
    return next(filter(None, map(shutil.which, PROGRAM_NAMES.get(name, [name]))), None)
