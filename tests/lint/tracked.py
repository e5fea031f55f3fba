"""The files of the repository, and the text of those that we wrote."""

import shutil
import subprocess
from pathlib import Path

from tests.support.paths import ROOT

# Logs name the paths of the machines that they were written on.
SAMPLES = ("sample_logs/", "reports/", "tests/golden/")
OURS = {".cfg", ".css", ".html", ".j2", ".md", ".py", ".sql", ".toml", ".yml", ""}


def _tracked() -> list[Path]:
    if shutil.which("git") and (ROOT / ".git").exists():
        listed = subprocess.run(["git", "-C", ROOT, "ls-files", "-z"], capture_output=True, check=False)
        if listed.returncode == 0:
            return [ROOT / name for name in listed.stdout.decode().split("\0") if name and (ROOT / name).is_file()]
    return [path for path in ROOT.rglob("*") if path.is_file() and path.relative_to(ROOT).parts[0] in PLACES]


PLACES = {".ci", "benchmarks", "docs", "pcmklog", "reports", "sample_logs", "tests", "tools", "Makefile", "README.md"}
TRACKED = _tracked()
TEXTS = {
    name: path.read_text("utf-8")
    for path in TRACKED
    if path.suffix in OURS and not (name := path.relative_to(ROOT).as_posix()).startswith(SAMPLES)
}
