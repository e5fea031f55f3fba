"""Where the repository, its samples and the labelled corpus are."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "sample_logs"
RULE_SAMPLES = SAMPLES / "rules"


def corpus_folder() -> Path | None:
    """Return the folder of labelled bundles that PCMKLOG_CORPUS names, or None."""
    named = os.environ.get("PCMKLOG_CORPUS")
    return Path(named).resolve() if named else None


def slow_tests() -> list[str]:
    """Return the entries of tests/slow.txt, each `file` or `file::function`."""
    lines = (ROOT / "tests/slow.txt").read_text("utf-8").splitlines()
    return [line for line in lines if line and not line.startswith("#")]
