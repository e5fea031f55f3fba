"""Holds reports against labelled bundles: `python -m tests.corpus FOLDER... [--update]`.

`tools/score/codes.py` judges each report.  This adds the recall of three families, how often a confident finding is
right, and whether critical findings are on the first screen.  A corpus is a folder of kinds (`historic`, `modern` ...),
each a folder of cases.

The figures that were reached stand in `floor.json`, case by case with a digest of the truth, so that a figure is
only ever compared over cases that are still what they were.  `--update` takes the figures of this run as the new floor
of a kind, unless one of them would fall.
"""

import argparse
import hashlib
import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import asdict, dataclass, field, fields, replace
from multiprocessing import get_context
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.analyze import build_report, examine
from pcmklog.cli.fleet.rows import Tables, extract_rows
from pcmklog.report.text import full_text as text
from tests.corpus.dates import dates_agree
from tests.support.consistency import list_contradictions
from tests.support.down_invariants import list_untold_true_outages
from tests.support.paths import corpus_folder
from tests.support.shared import shared
from tools.score import codes
from tools.score.cases import Json, as_list, list_bundles

FLOOR = Path(__file__).with_name("floor.json")
FAMILIES = ("ORD", "FRK", "VER")
SURE = 0.9  # confidence
AT_ONCE = 2
COMPARED_KEYS = ("sequences", "missing_sequences", "dropped", "postmortem", "bundle", "sources", "findings")
"""What `reductions.py` and `weakenings.py` in `tests/properties` need of the report on a whole bundle."""


@dataclass(frozen=True)
class Score:
    """How one report stands against its truth, or many taken together; `family` counts ORD, FRK and VER only."""

    truth: str = ""
    expected: int = 0
    found: int = 0
    proved: int = 0
    family_expected: int = 0
    family_found: int = 0
    unlisted: int = 0
    forbidden: int = 0
    wrong: int = 0
    sure: int = 0  # findings with a confidence of 90 % or more that are expected, or wrong
    sure_right: int = 0
    remarks: tuple[str, ...] = field(default=(), compare=False)

    def figures(self) -> dict[str, float]:
        """What may only rise; what counts mistakes is negative."""
        claimed = self.found + self.unlisted + self.forbidden
        return {
            "recall": _part(self.found, self.expected),
            "family recall": _part(self.family_found, self.family_expected),
            "proof": _part(self.proved, self.expected),
            "precision": _part(self.found, claimed),
            "right when sure": _part(self.sure_right, self.sure),
            "forbidden": -self.forbidden,
            "wrong": -self.wrong,
        }


COUNTS = tuple(f.name for f in fields(Score) if f.type is int)


def _part(some: int, whole: int) -> float:
    return round(some / whole, 4) if whole else 1.0


def total(scores: Iterable[Score]) -> Score:
    """The scores of many cases as one."""
    rows = [asdict(score) for score in scores]
    return Score(**{name: sum(row[name] for row in rows) for name in COUNTS})


# ---------------------------------------------------------------------- a report against its truth


def judge(report: Json, truth: Json) -> Score:
    """Hold a report against the truth of its bundle."""
    judgement = codes.judge(truth, report)
    if "incidents" in report and (unsaid := off_screen(report)):
        judgement = replace(judgement, wrong=[*judgement.wrong, f"not on the first screen: {', '.join(unsaid)}"])
    return _count(judgement, truth, report["findings"])


def no_report(truth: Json, reason: str) -> Score:
    """The score of a case that could not be analysed."""
    return _count(codes.judge_refusal(truth, reason), truth, [])


def _count(judgement: codes.Judgement, truth: Json, findings: Sequence[Json]) -> Score:
    wanted = truth.get("expect", [])
    family = [want for want in wanted if as_list(want["code"])[0].startswith(FAMILIES)]
    alarms = [found for found in findings if found["severity"] in codes.WARNING_OR_ABOVE]
    sure = [found for found in alarms if (found.get("confidence") or 0) >= SURE]
    right = sum(any(codes.is_match(want, found) for want in wanted) for found in sure)
    return Score(
        expected=judgement.expected,
        found=judgement.found,
        proved=judgement.proved,
        family_expected=len(family),
        family_found=sum(any(codes.is_match(want, found) for found in findings) for want in family),
        unlisted=len(judgement.unlisted),
        forbidden=len(judgement.forbidden),
        wrong=len(judgement.wrong),
        sure=right + sum(codes.name_finding(found) in {*judgement.unlisted, *judgement.forbidden} for found in sure),
        sure_right=right,
        remarks=tuple(judgement.list_remarks()),
    )


def hosts(truth: Json) -> set[str]:
    """The nodes that a report has to name, without their domains."""
    return set(map(codes.drop_domain, truth.get("hosts", ())))


def off_screen(report: Json) -> list[str]:
    """The critical findings whose incident the terminal neither tells nor lists, alone or as a repeat."""
    shown = {*re.findall(r"\bi[0-9]+\b", text.render(report))}
    shown |= {name for row in report["postmortem"]["overview"] if row["ids"][0] in shown for name in row["ids"]}
    told = {name for row in report["incidents"] if row["id"] in shown for name in row["findings"]}
    return [found["id"] for found in report["findings"] if found["severity"] == "critical" and found["id"] not in told]


# ---------------------------------------------------------------------- running the cases


def kinds(folder: Path) -> list[Path]:
    """The folders that hold cases: this one if it does, else those in it."""
    if any(folder.glob("*/expect.json")):
        return [folder]
    return sorted(kind for kind in folder.iterdir() if any(kind.glob("*/expect.json")))


def cases(kind: Path) -> list[Path]:
    """Return the folders of the cases of a kind."""
    return sorted(path.parent for path in kind.glob("*/expect.json"))


def run(kind: Path, mapper: Callable[..., Iterable[Result]] = map) -> dict[str, Score]:
    """Analyse all cases of a kind and give their scores by name; `mapper` may be that of a process pool."""
    found = cases(kind)
    return {case.name: done.score for case, done in zip(found, mapper(result, found), strict=True)}


class Result(NamedTuple):
    """What an analysis of a case gives: its score, its rows for an archive of many bundles, and what was read of it.

    `lost` are logs of which some lines are in no count; `parsed` is how many lines were, and `nodes` who wrote them.
    """

    score: Score
    tables: Tables
    lost: tuple[str, ...] = ()
    parsed: int = 0
    nodes: frozenset[str] = frozenset()
    dates_agree: bool | None = None  # checked in public bundles only
    contradictions: tuple[str, ...] = ()
    report: Json | None = None  # its `COMPARED_KEYS`


@shared
def result(case: Path) -> Result:
    """Analyse a case, once for all tests that ask about it."""
    raw = (case / "expect.json").read_bytes()
    truth = json.loads(raw)
    try:
        examined = examine(list_bundles(case, truth), jobs=1)
        report = build_report(examined)
        done = Result(
            judge(report, truth),
            extract_rows(report),
            tuple(source["path"] for source in report["sources"] if source["parsed"] and not _whole(source)),
            report["bundle"]["parsed"],
            frozenset(node["name"] for node in report["nodes"]),
            dates_agree(examined.store) if case.parent.name == "public" else None,
            (*list_contradictions(report), *list_untold_true_outages(report, truth)),
            {key: report[key] for key in COMPARED_KEYS},
        )
        examined.store.close()
    except Exception as error:  # noqa: BLE001 - the other cases go on
        done = Result(no_report(truth, f"{type(error).__name__}: {error}"), {})
    return done._replace(score=replace(done.score, truth=hashlib.sha256(raw).hexdigest()[:12]))


def _whole(source: dict[str, Any]) -> bool:
    return bool(source["parsed"] + source["continued"] + source["unknown"] == source["lines"])


# ---------------------------------------------------------------------- the floor

Floor = dict[str, dict[str, Score]]


def load_floor(path: Path = FLOOR) -> Floor:
    """The figures that were reached: kind -> case -> score."""
    kinds_of = json.loads(path.read_text("utf-8"))
    return {kind: {case: Score(**row) for case, row in rows.items()} for kind, rows in kinds_of.items()}


def save_floor(floor: Floor, path: Path = FLOOR) -> None:
    """Write the floor, one case a line."""
    blocks = []
    for kind, scores in sorted(floor.items()):
        rows = (f"    {json.dumps(case)}: {json.dumps(_row(score))}" for case, score in sorted(scores.items()))
        blocks.append(f"  {json.dumps(kind)}: {{\n" + ",\n".join(rows) + "\n  }")
    path.write_text("{\n" + ",\n".join(blocks) + "\n}\n", "utf-8")


def _row(score: Score) -> dict[str, Any]:
    return {"truth": score.truth, **{name: n for name in COUNTS if (n := getattr(score, name))}}


def fallen(now: Mapping[str, Score], floor: Mapping[str, Score]) -> list[str]:
    """The figures below their floor, over the cases that both know and whose truth did not change."""
    same = comparable(now, floor)
    reached = total(floor[case] for case in same)
    here, there = total(now[case] for case in same).figures(), reached.figures()
    if not reached.sure:  # this floor does not record it
        del here["right when sure"]
    return [f"{name} {here[name]:g} < {there[name]:g}" for name in here if here[name] < there[name]]


def comparable(now: Mapping[str, Score], floor: Mapping[str, Score]) -> list[str]:
    """Return the cases that have a floor for today's truth."""
    return [case for case in now if case in floor and floor[case].truth == now[case].truth]


# ---------------------------------------------------------------------- the command


def table(kind: str, scores: Mapping[str, Score]) -> str:
    """The cases that are not clean, then the figures."""
    whole = total(scores.values())
    lines = [f"  {case}: {'; '.join(score.remarks)}" for case, score in scores.items() if score.remarks]
    figures = ", ".join(f"{name} {abs(value):g}" for name, value in whole.figures().items())
    return "\n".join([f"{kind}: {len(scores)} cases, {len(scores) - len(lines)} clean, {figures}", *lines])


def main(arguments: Sequence[str] | None = None) -> int:
    """Print the figures of each kind; with `--update`, raise the floor to them."""
    options = argparse.ArgumentParser(prog="python -m tests.corpus", description="Score labelled bundles.")
    options.add_argument("folders", nargs="*", type=Path, help="a corpus, or some of its kinds", metavar="FOLDER")
    options.add_argument("--update", action="store_true", help="take the figures as the new floor where none falls")
    chosen = options.parse_args(arguments)
    floor, status = load_floor(), 0
    folders = chosen.folders or [corpus_folder() or options.error("name the folder of the labelled bundles")]
    with ProcessPoolExecutor(AT_ONCE, get_context("spawn")) as pool:
        scored = [(kind, run(kind, pool.map)) for folder in folders for kind in kinds(folder)]
    for kind, now in scored:
        lost = fallen(now, floor.get(kind.name, {}))
        print(table(kind.name, now), *(f"  BELOW THE FLOOR: {figure}" for figure in lost), sep="\n", flush=True)
        if lost:
            status = 1
        elif chosen.update:
            floor[kind.name] = now
            save_floor(floor)
    return status
