"""Print how pcmklog did in the blind rounds, when it first saw each case. Nothing is analysed.

A case of round N is a folder rN_NN_name until it is judged, and is then named for its fault.
Its first-sight.json has a reader's judgement, which is never revised:
  "round", "former_name"  N and rN_NN_name, once the case is renamed
  "commit"          of pcmklog
  "true_cause"      the first screen gave it; counted among the faults whose bundle has a cause, like the next
  "cause_or_suspect"  it gave it at least as a suspect; from round 9 on, like the next
  "only_causes"     nothing else stood under "Cause"
  "fix_worked"      the printed steps worked on the live cluster
  "deciding_line"   the timeline had it; each of these is null where it does not apply
  "wrong_cause"     one was asserted; counted among the faults
  "false_sentence"  its quotation, or null; counted among all cases
  "invented_event", "unmarked_data_risk"  the same, from round 11 on; they are not counted
  "all_clear"       one was given; counted among the faults
  "false_alarm"     one was raised; counted among the healthy days
  "remark"          for the reader

A wrong cause on a healthy day, or a false alarm beside a fault, counts too.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from tools.score.cases import Json, ScoreError, load_truth

FIRST_SIGHT_FILE = "first-sight.json"
ROUND_PREFIX = re.compile(r"r(\d+)_")

Marks = dict[str, bool | None]
"""What a case adds to each column of the table; None where the column does not apply."""


def mark_case(truth: Json, first_sight: Json) -> Marks:
    """Return the marks of a case."""
    is_healthy, wrong_cause, false_alarm = truth["healthy"], first_sight["wrong_cause"], first_sight["false_alarm"]
    has_cause = truth.get("decidable", True)
    return {
        "true cause": first_sight["true_cause"] if has_cause else None,
        "cause or suspect": first_sight.get("cause_or_suspect") if has_cause else None,
        "only causes under Cause": first_sight.get("only_causes"),
        "fix worked": first_sight["fix_worked"],
        "deciding line in the timeline": first_sight["deciding_line"],
        "wrong cause": wrong_cause if wrong_cause or not is_healthy else None,
        "false sentence": bool(first_sight["false_sentence"]),
        "false all-clear": None if is_healthy else first_sight["all_clear"],
        "false alarm": false_alarm if false_alarm or is_healthy else None,
    }


def load_rounds(cases: Iterable[Path]) -> dict[int, list[Marks]]:
    """Return the marks of the cases by round. One without a judgement is an error, lest a round look better."""
    rounds = defaultdict(list)
    for case in cases:
        if (prefix := ROUND_PREFIX.match(case.name)) or (case / FIRST_SIGHT_FILE).exists():
            try:
                first_sight = load_truth(case, FIRST_SIGHT_FILE)
                number = int(prefix[1] if prefix else first_sight["round"])
                rounds[number].append(mark_case(load_truth(case), first_sight))
            except (OSError, ValueError, KeyError) as error:
                raise ScoreError(f"{case.name} has no complete {FIRST_SIGHT_FILE}: {error}") from error
    return dict(rounds)


def load_original_name(case: Path) -> str:
    """Return the name under which a case was judged, or else its own: a seed that outlasts the renaming."""
    first_sight = load_truth(case, FIRST_SIGHT_FILE) if (case / FIRST_SIGHT_FILE).exists() else {}
    return str(first_sight.get("former_name", case.resolve().name))


def format_table(rounds: Mapping[int, Sequence[Marks]]) -> str:
    """Return a Markdown table with a row for each of one or more rounds."""
    columns = [*rounds[min(rounds)][0]]
    rows = [["round", *columns], ["---"] * (len(columns) + 1)]
    for number, cases in sorted(rounds.items()):
        rows.append([f"r{number}", *(_format_share([marks[column] for marks in cases]) for column in columns)])
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def _format_share(marks: Sequence[bool | None]) -> str:
    applying = [mark for mark in marks if mark is not None]
    return f"{sum(applying)} of {len(applying)}" if applying else "-"
