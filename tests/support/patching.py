"""Keep what patched code computes apart from the results that tests share."""

import re

PATCHING_METHODS = {"setattr", "delattr", "setitem", "delitem", "setenv", "delenv", "context"}
OTHER_PATCHES = re.compile(r"^\s*(?:from|import) unittest\b|\bMonkeyPatch(?:\(|\.context)", re.MULTILINE)
"""The source of a module that may patch without the fixture `monkeypatch`."""


class WatchedMonkeyPatch:
    """A `monkeypatch` that calls `on_patch` before it changes code, data or the environment."""

    def __init__(self, monkeypatch, on_patch):
        self._monkeypatch, self._on_patch = monkeypatch, on_patch

    def __getattr__(self, name):
        if name in PATCHING_METHODS:
            self._on_patch()
        return getattr(self._monkeypatch, name)
