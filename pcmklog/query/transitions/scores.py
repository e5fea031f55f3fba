"""Which node each resource was best off on, as Pacemaker's own `crm_simulate` computes it from an input."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database import atomic_write
from pcmklog.report.transitions import Score
from pcmklog.store import Store

PROGRAM = "crm_simulate"
SIMULATION_TIMEOUT_S = 30  # that crm_simulate may take
ALL = 1 << 40  # lines
# Of what it says of a resource the last is what counts, after colocations were looked at.
SCORE = compile_lazily(r"^\S+: (\S+) (?:allocation|promotion) score on (\S+): (\S+)$", re.MULTILINE)


def simulate_scores(store: Store, source: int | None) -> tuple[Score, ...]:
    """Compute placement scores by running `crm_simulate` on a scheduler input; return none if that fails."""
    program = shutil.which(PROGRAM)
    text = read_input_xml(store, source) if program else ""
    if not program or not text:
        return ()
    with tempfile.TemporaryDirectory(prefix=atomic_write.make_temporary_prefix()) as folder:
        given = Path(folder) / "input.xml"
        given.write_text(text, "utf-8")
        try:
            done = subprocess.run(  # noqa: S603 - a fixed command; the file is an argument of its own
                [program, "--show-scores", "--xml-file", str(given)],
                capture_output=True, check=False, timeout=SIMULATION_TIMEOUT_S,
                env={**os.environ, "CIB_shadow_dir": folder},
            )  # fmt: skip
        except OSError, subprocess.TimeoutExpired:
            return ()
    return parse_scores(done.stdout.decode("utf-8", "replace"))


def read_input_xml(store: Store, source: int | None) -> str:
    """Return the XML of a scheduler input, or "" if it was not stored."""
    return "\n".join(store.raw_lines(source, 1, ALL)).lstrip("\0").strip() if source is not None else ""


def parse_scores(text: str) -> tuple[Score, ...]:
    """Parse the placement scores in the output of `crm_simulate`."""
    found = {(resource, node): score for resource, node, score in SCORE.findall(text)}
    return tuple(Score(resource, node, score) for (resource, node), score in found.items())
