"""Find the inputs: the samples, the pastes of the tests, and the cases in other folders."""

import os
import re
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from tools.score.cases import TRUTH_FILE, list_bundles, load_truth

ROOT = Path(__file__).parents[2]
SAMPLES = ROOT / "sample_logs"
STORIES = (ROOT / "tests/incidents/stories.txt", ROOT / "tests/incidents/stuck.txt")
STORIES_WRITTEN = 1_798_000_000  # late in 2026, the year that some of their lines name
NO_INPUTS = (".*", "README.md", "*.tsv", "*.toml", "moments.tar.xz", "inputs.tar.xz", "sample_logs/stored")
LABELS = ("needs.json", "record.json", "source.json", "tests.json", "truth.json")
UNPACKED_BUNDLES = "sample_logs/rules/*/*"


class Input(NamedTuple):
    """Files or folders that are analysed together."""

    name: str
    paths: tuple[Path, ...]

    def compute_key(self) -> str:
        """Return a digest that changes with any of its files.  Their times count, because they can date a log."""
        files = (file for path in self.paths for file in (path, *sorted(path.rglob("*"))) if file.is_file())
        listing = [(str(file), file.stat().st_size, file.stat().st_mtime) for file in files]
        return sha256(repr((self.paths, listing)).encode()).hexdigest()[:20]


def find_inputs(path: Path, base: Path) -> Iterator[Input]:
    """Yield each labelled case and each other file below a path, named relative to `base`."""
    name = str(path.relative_to(base))
    if (path / TRUTH_FILE).is_file():
        yield Input(name, tuple(list_bundles(path, load_truth(path))))
    elif path.is_file() or path.match(UNPACKED_BUNDLES):
        yield Input(name, (path,))
    else:
        for child in sorted(path.iterdir()):
            if not any(map(child.match, (*NO_INPUTS, *LABELS))):
                yield from find_inputs(child, base)


def write_pastes(folder: Path) -> Iterator[Input]:
    """Write the lines of each story of the tests to a file, and yield it."""
    for story in (part for file in STORIES for part in file.read_text("utf-8").split("\n\n")):
        title, *lines = story.splitlines()
        text = "".join(f"{line}\n" for line in lines if not line.startswith(("+ ", "- ")))
        path = folder / sha256(story.encode()).hexdigest()[:20] / "log"
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(re.sub(r"(?m)^(?=\d\d:\d\d:)", "Mar 12 ", text), "utf-8")
            os.utime(path, (STORIES_WRITTEN, STORIES_WRITTEN))
        yield Input(f"stories/{title}", (path,))
