"""Score `pcmklog evidence`: whether a `proof` of each decidable fault is in the four lists, and how far up.

found    a proof stands in the text, with 2,200 bytes kept free for the summary
first    it stands among the first five entries of one list
routine  with --old: the rows of the timelines whose lines were added to make the case old

Blanks and case do not count.  A proof that is found does not show that a reader would name the cause.
"""

import re
import tempfile
from dataclasses import dataclass
from pathlib import Path

from pcmklog import analyze
from pcmklog.query.evidence.text import FIRST_ENTRIES, SIZE, render_evidence
from tools.score.cases import Json, list_bundles, load_truth

SUMMARY_BYTES = 2200
ENTRY = re.compile(r"(?m)^(\d+)\. .*(?:\n    .*)*")


@dataclass(frozen=True)
class Judgement:
    """The best place of a proof in any list, or None; and the `routine` among the `rows` of the timelines."""

    place: int | None
    routine: int = 0
    rows: int = 0


def is_scored(truth: Json) -> bool:
    """Return whether a case has a fault whose cause its bundle shows."""
    return bool(truth.get("decidable") and truth.get("proof") and not truth.get("healthy"))


def find_place(text: str, proofs: list[str]) -> int | None:
    """Return the lowest number of an entry that has one of the proofs."""
    wanted = [" ".join(proof.lower().split()) for proof in proofs]
    entries = ((int(entry[1]), " ".join(entry[0].lower().split())) for entry in ENTRY.finditer(text))
    return min((place for place, entry in entries if any(proof in entry for proof in wanted)), default=None)


def judge_case(case: Path, seed: int | None = None) -> Judgement:
    """Judge a case as it is, or made old with a seed."""
    truth = load_truth(case)
    if seed is None:
        return Judgement(_place_proof(list_bundles(case, truth), truth))
    from tests.support.aging import make_old  # noqa: PLC0415 - only --old needs the tests

    with tempfile.TemporaryDirectory() as folder:
        return judge_old(make_old(case, Path(folder), seed), truth)


def judge_old(bundle: Path, truth: Json) -> Judgement:
    """Judge a bundle that was made old."""
    from tests.support.aging import Routine  # noqa: PLC0415 - only --old needs the tests

    database = bundle.with_name("case.db")
    report, routine = analyze.analyze([bundle], database=database, page=False, jobs=1), Routine(bundle)
    rows = [row for incident in report["postmortem"]["incidents"] for row in incident["timeline"]]
    places = (row["source"].rpartition(":") for row in rows if row["source"])
    added = sum(routine.has_line(file, int(line)) for file, _, line in places)
    return Judgement(_place_proof([database], truth), added, len(rows))


def format_totals(judgements: list[Judgement]) -> str:
    """Return the figures of all cases in a line."""
    places = [judgement.place for judgement in judgements if judgement.place]
    first, rows = sum(place <= FIRST_ENTRIES for place in places), sum(one.rows for one in judgements)
    routine = f", routine {sum(judgement.routine for judgement in judgements)}/{rows}" * bool(rows)
    return f"found {len(places)}/{len(judgements)}, first {first}/{len(judgements)}{routine}"


def _place_proof(bundles: list[Path], truth: Json) -> int | None:
    text = render_evidence(analyze.evidence(bundles, summary=False, jobs=1), SIZE - SUMMARY_BYTES)
    return find_place(text, truth["proof"])
