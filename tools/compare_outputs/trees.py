"""Copy the code of a commit or of the working tree, and have it record the inputs that it has not seen."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path

from benchmarks.release import checked_out
from tools.compare_outputs.inputs import ROOT, Input

PACKAGES = ("pcmklog", "tools")
RECORDER = ("tools/compare_outputs/record.py", "tools/compare_outputs/records.py", "tools/trace.py")


def copy_working_tree(folder: Path, packages: tuple[str, ...] = PACKAGES) -> Path:
    """Copy the code, so that it can be edited during a comparison."""
    for name in packages:
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"), dirs_exist_ok=True)
    return folder


def copy_commit(commit: str, folder: Path) -> Path:
    """Check out a commit with its own recorder, which fits its modules; one that has none gets today's."""
    checked_out(commit, folder, PACKAGES)
    if not (folder / RECORDER[0]).exists():
        copy_working_tree(folder, ("tools",))
    return folder


def hash_tree(tree: Path) -> str:
    """Return a digest of what makes the outputs, so that those of a working tree serve its commit later."""
    digest = sha256(f"{sys.version} {version('duckdb')}".encode())
    for file in (*sorted(tree.glob("pcmklog/**/*")), *(tree / name for name in RECORDER)):
        if file.is_file() and "__pycache__" not in file.parts:
            digest.update(f"{file.relative_to(tree)}\0".encode() + file.read_bytes())
    return digest.hexdigest()[:20]


def record_tree(tree: Path, inputs: Mapping[str, Input], keep: Path) -> Path:
    """Return the folder in `keep` that has a tree's record of each input, under the input's key."""
    folder = keep / hash_tree(tree)
    folder.mkdir(parents=True, exist_ok=True)
    jobs = {key: [*map(str, case.paths)] for key, case in inputs.items() if not (folder / key).exists()}
    if jobs:
        sys.stderr.write(f"Analysing {len(jobs)} of {len(inputs)} inputs into {folder} ...\n")
        command = [sys.executable, "-m", "tools.compare_outputs.record", str(folder)]
        environment = {**os.environ, "PYTHONPATH": str(tree), "OPENBLAS_NUM_THREADS": "1"}
        subprocess.run(command, input=json.dumps(jobs), text=True, cwd=tree, env=environment, check=True)  # noqa: S603
    return folder
