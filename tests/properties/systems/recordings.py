"""The recordings that are converted."""

import tomllib
from pathlib import Path

from tests.support.paths import SAMPLES

TABLES = tomllib.loads(Path(__file__).with_name("recordings.toml").read_text("utf-8"))


def name_recording(path):
    """Return a name such as `ordering/late-database`, or `lab/startup/run_folder_gone` for a case of the lab."""
    relative = path.relative_to(SAMPLES)
    return str(relative.parent) if relative.parts[0] == "lab" else str(relative).partition(".tar")[0]


def list_recordings():
    """Return the archives of each kind of fault.  A case that consists of several archives is omitted."""
    kinds = {}
    for kind, patterns in TABLES["kinds"].items():
        for path in sorted(path for pattern in patterns for path in SAMPLES.glob(pattern)):
            if not path.is_relative_to(SAMPLES / "lab") or len([*path.parent.glob("*.tar.*")]) == 1:
                kinds.setdefault(path, kind)
    return {kind: [path for path in kinds if kinds[path] == kind] for kind in TABLES["kinds"]}
