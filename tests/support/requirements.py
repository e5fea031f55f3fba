"""Find the programs and libraries that some tests need beside Python."""

import ctypes.util
import shutil
from functools import cache

# The headless shell has no window to draw around a page, which is most of the work of the whole browser.
PROGRAM_NAMES = {"chromium": ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")}
PROGRAM_NAMES["firefox"] = ("firefox-esr", "firefox")
PROGRAM_NAMES |= {  # Pacemaker's daemons are not on the PATH
    daemon: (f"/usr/lib/pacemaker/{daemon}", f"/usr/libexec/pacemaker/{daemon}")
    for daemon in ("pacemaker-schedulerd", "pacemaker-controld", "pacemaker-fenced")
}


@cache
def find_tool(name):
    """Return where a program or a library (`lib...`) is, or None."""
    if name.startswith("lib"):
        return ctypes.util.find_library(name.removeprefix("lib"))
    return next(filter(None, map(shutil.which, PROGRAM_NAMES.get(name, [name]))), None)
