"""python -m benchmarks.reactions FOLDER... [--seed N]: does crm_simulate confirm the settings that pcmklog names?

A FOLDER has scheduler inputs (*.xml), such as Pacemaker's scheduler tests, or bundles that hold some.  The seed draws
inputs, half of each kind, and of each one fencing, stop, move, restart, recovery or demotion that crm_simulate plans.
An answer is confirmed if crm_simulate no longer plans that reaction once the named settings are changed.

Where ../summary/NAME.summary has a test's expected plan, only its reactions are drawn: renamed nodes and other releases
invalidate the digests of operations, which makes crm_simulate restart resources.
"""

import argparse
import bz2
import random
import re
import shlex
import subprocess
import tarfile
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import count, islice
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree as ET

from pcmklog.database.rows import make_row
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import OLD_PROPERTY_NAMES
from pcmklog.state.placement.explain import explain
from pcmklog.state.reactions.model import Decision, Reaction
from pcmklog.state.reactions.observed import make_reaction
from pcmklog.state.reactions.plans import PlanJudge
from pcmklog.state.resources.transitions import parse_move

ACTION = re.compile(r"^ *\* (\w+) +(\S+) +\( *(.*?) *\)(?: +due to (.*?))?$", re.MULTILINE)
FENCING = re.compile(r"^ *\* Fence \((?!on\))\w+\) (\S+)", re.MULTILINE)
INPUT = re.compile(r"pe-(?:input|warn|error)-\d+\.bz2$")
COUNTED = ("fence", "stop", "move", "restart", "redefine", "recover", "demote")
OLDER_NAMES = OLD_PROPERTY_NAMES | {"stop-removed-resources": "stop-orphan-resources"}
TIMEOUT_S = 120


class Case(NamedTuple):
    """A reaction with all that was planned beside it, and the input."""

    name: str
    xml: bytes
    reaction: Reaction
    planned: Sequence[Reaction]


def normalize_input(xml: bytes) -> bytes:
    """Return an input with a fixed time, and with the names of properties that every release knows."""
    root = ET.fromstring(xml)  # noqa: S314 - files that the developer chose
    root.attrib.setdefault("execution-date", str(int(time.time())))
    for pair in root.iterfind("configuration/crm_config//nvpair[@name]"):
        pair.set("name", OLDER_NAMES.get(pair.attrib["name"], pair.attrib["name"]))
    return bytes(ET.tostring(root))


def list_inputs(path: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the name and text of a plain input, or of those in a tar archive."""
    if path.suffix == ".xml":
        yield str(path), path.read_bytes()
    elif path.is_file() and ".tar" in path.suffixes and tarfile.is_tarfile(path):
        with tarfile.open(path) as archive:
            for member in archive:
                if INPUT.search(member.name) and (file := archive.extractfile(member)):
                    yield f"{path}:{member.name}", bz2.decompress(file.read())


def simulate(command: Sequence[str], xml: bytes) -> list[Reaction] | None:
    """Return what crm_simulate plans; None if it refuses the input."""
    arguments = [*command, "--run", "--xml-pipe"]
    done = subprocess.run(arguments, input=xml, capture_output=True, check=False, timeout=TIMEOUT_S)
    return None if done.returncode else parse_summary(done.stdout.decode())


def parse_summary(output: str) -> list[Reaction]:
    """Return the planned actions in the output of crm_simulate."""
    summary = output.partition("Transition Summary:")[2].partition("Executing Cluster Transition:")[0]
    planned = [Reaction("fence", node=node) for node in FENCING.findall(summary)]
    for found in ACTION.finditer(summary):
        if not found[0].endswith("(blocked)"):
            row = make_row(id=0, ts=0.0, kind=found[1].lower(), resource=found[2], place=found[3])
            planned.append(make_reaction(parse_move(row)._replace(reason=found[4] or "")))
    return planned


def draw_cases(files: Sequence[Path], command: Sequence[str], chance: random.Random) -> Iterator[Case]:
    """Yield one reaction of each input that has any, in random order, so that no large input fills the draw."""
    inputs = [named for path in files for named in list_inputs(path)]
    chance.shuffle(inputs)
    for name, text in inputs:
        planned = simulate(command, xml := normalize_input(text)) or []
        summary = Path(name).parent.parent / "summary" / f"{Path(name).stem}.summary"
        expected = parse_summary(summary.read_text()) if summary.is_file() else planned
        if counted := [reaction for reaction in planned if reaction.kind in COUNTED and reaction in expected]:
            yield Case(name, xml, chance.choice(counted), planned)


def write_xml(element: Element, numbers: Iterator[int]) -> ET.Element:
    """Return an edited CIB as XML; the sets that an edit has added get an id."""
    written = ET.Element(element.tag, element.attributes)
    if element.tag.endswith(("_attributes", "_property_set")) and not {"id", "id-ref"} & {*element.attributes}:
        written.set("id", f"added-{next(numbers)}")
    written.extend(write_xml(child, numbers) for child in element.children)
    return written


def judge_case(case: Case, command: Sequence[str]) -> tuple[str, Decision | None]:
    """Return `no setting`, `confirmed`, `still planned` or `refused`, and pcmklog's answer."""
    cib = parse_cib(case.xml)
    decision = PlanJudge(explain(cib), case.planned).decide(case.reaction)
    if decision is None:
        return "no setting", None
    changed = apply_edits(cib, decision.edits)
    planned = simulate(command, ET.tostring(write_xml(changed.root, count()))) if changed else None
    if planned is None:
        return "refused", decision
    before, after = (
        sum((each.kind, each.resource, each.node) == own for each in plan)
        for own in [(case.reaction.kind, case.reaction.resource, case.reaction.node)]
        for plan in (case.planned, planned)
    )
    return "confirmed" if after < before else "still planned", decision


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folders", nargs="+", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--draws", type=int, default=200)
    parser.add_argument("--command", default="crm_simulate", type=shlex.split)
    parser.add_argument("--verbose", action="store_true", help="list each reaction that is not confirmed")
    options = parser.parse_args()
    files = sorted(path for folder in options.folders for path in folder.rglob("*"))
    kinds = [
        own
        for is_plain in (True, False)
        if (own := [f for f in files if (f.suffix == ".xml") == is_plain and f.is_file()])
    ]
    results: Counter[tuple[str, str]] = Counter()
    for own in kinds:
        cases = draw_cases(own, options.command, random.Random(options.seed))
        for case in islice(cases, options.draws // len(kinds)):
            verdict, decision = judge_case(case, options.command)
            results[case.reaction.kind, verdict] += 1
            if options.verbose and verdict != "confirmed":
                print(verdict, case.name, *case.reaction[:1], *case.reaction[2:5], decision and decision.edits)
    totals = Counter(verdict for _, verdict in results.elements())
    for kind in COUNTED:
        print(f"{kind:8}", ", ".join(f"{verdict} {n}" for (own, verdict), n in sorted(results.items()) if own == kind))
    named = totals.total() - totals["no setting"]
    print(f"{named} of {totals.total()} reactions get a setting; crm_simulate confirms {totals['confirmed']}.")


if __name__ == "__main__":
    main()
