"""Where the repository, its samples and the labelled corpus are."""

import os
import shutil
from pathlib import Path

from pcmklog.rules import NO_FAMILIES

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "sample_logs"
RULE_SAMPLES = SAMPLES / "rules"


def corpus_folder() -> Path | None:
    """Return the folder of labelled bundles that PCMKLOG_CORPUS names, or None."""
    named = os.environ.get("PCMKLOG_CORPUS")
    return Path(named).resolve() if named else None


def list_rule_files(pattern):
    """The files in the families of rules."""
    return sorted(path for path in (ROOT / "pcmklog/rules").glob(f"*/{pattern}") if path.parent.name not in NO_FAMILIES)


def unpack_sample(archive: Path, folder: Path) -> None:
    """Unpack an archive of this repository.  The default filter would refuse its absolute links."""
    shutil.unpack_archive(archive, folder, filter="tar")
