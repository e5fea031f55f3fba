"""Adds to the wheel what is generated: the manual page, and the precompiled tables and templates."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class GeneratedFiles(BuildHookInterface):
    """The hook that hatchling looks for in this file."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        self._folder = tempfile.TemporaryDirectory()
        page = Path(self._folder.name, "pcmklog.1")
        page.write_bytes(self._run_module("pcmklog", "man"))
        build_data["shared_data"][str(page)] = "share/man/man1/pcmklog.1"
        if version != "editable":
            precompiled = Path(self._folder.name, "precompiled.marshal")
            self._run_module("tools.precompile", str(precompiled))
            build_data["force_include"][str(precompiled)] = f"pcmklog/common/{precompiled.name}"

    def finalize(self, _version: str, _build_data: dict[str, Any], _artifact: str) -> None:
        self._folder.cleanup()

    def _run_module(self, *arguments: str) -> bytes:
        path = os.pathsep.join([self.root, *sys.path])  # what the build has installed is only there
        environment = os.environ | {"PYTHONPATH": path, "PCMKLOG_CONFIG": os.devnull}
        return subprocess.check_output([sys.executable, "-m", *arguments], env=environment, cwd=self.root)  # noqa: S603
