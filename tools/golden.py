"""Compare reports with the golden ones in `tests/golden/`, apart from what they say about the set of rules.

Every report lists all rules and those that it skipped; with that, a new rule would change all golden reports.
"""

import argparse
import json
import re
import sys
from pathlib import Path

from pcmklog.report import use_report_zone
from pcmklog.report.facts import Report
from pcmklog.report.text import summary

GOLDEN = Path(__file__).parent.parent / "tests/golden"
RULE_COUNT = re.compile(r"\d+ rules applied(?:; \d+ more had no matching log lines)?")
SKIPPED_RULES = re.compile(r"(?m)^- [A-Z]{3}\d{3}\b.*: (?:the bundle has none of the log lines|no log lines of) .*\n")


def drop_rule_keys(text: str, suffix: str) -> str:
    """Return a report as it is stored: in JSON, without the keys that list rules."""
    if suffix != ".json":
        return text
    report = {key: value for key, value in json.loads(text).items() if key not in ("rules", "not_checked")}
    return json.dumps(report, indent=2, ensure_ascii=False) + "\n"


def drop_rule_set(text: str, suffix: str) -> str:
    """Return a report in JSON or Markdown without the list and the number of the rules."""
    return RULE_COUNT.sub("rules applied", SKIPPED_RULES.sub("", drop_rule_keys(text, suffix)))


def render_screen(report: Report) -> str:
    """Return the summary as a terminal of 80 columns shows it."""
    with use_report_zone(report):
        return summary.render_summary(report, width=80)


def list_changed(folder: Path) -> list[Path]:
    """Return the reports and screens of a folder that are not the golden ones."""

    def read(path: Path) -> str | None:
        return drop_rule_set(path.read_text("utf-8"), path.suffix) if path.exists() else None

    reports = sorted((*folder.glob("*.json"), *folder.glob("*.md"), *folder.glob("*.txt")))
    return [path for path in reports if read(path) != read(GOLDEN / path.name)]


def main() -> int:
    """Name the reports that differ; return 1 if there are any and they were not made the golden ones."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--update", action="store_true", help="make those that differ the golden ones")
    arguments = parser.parse_args()
    for path in arguments.folder.glob("*.json") if arguments.update else ():
        path.with_suffix(".txt").write_text(render_screen(json.loads(path.read_text("utf-8"))), "utf-8")
    changed = list_changed(arguments.folder)
    for path in changed:
        sys.stdout.write(f"{path.name} {'is updated' if arguments.update else 'is not the golden report'}\n")
        if arguments.update:
            (GOLDEN / path.name).write_text(drop_rule_keys(path.read_text("utf-8"), path.suffix), "utf-8")
    return int(bool(changed) and not arguments.update)


if __name__ == "__main__":
    sys.exit(main())
