"""Write the part "Findings of your own rules", which lists every user-defined rule that matched."""

from collections.abc import Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, end_sentence, join_texts, make_list, make_paragraphs, make_section, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.facts import Row
from pcmklog.report.parts.account import Account
from pcmklog.words import times

HEADING = "Findings of your own rules"


def group_custom_findings(writer: Writer) -> dict[str, list[Row]]:
    """Return the findings of the user's rules by their codes.  The most severe finding of a rule comes first."""
    rules = facts.get_section(writer.report, "rules")
    groups: dict[str, list[Row]] = {}
    for finding in sorted(writer.findings.values(), key=lambda row: facts.rank_severity(facts.get_severity(row))):
        if rules.get(finding["code"], {}).get("origin") == "user":
            groups.setdefault(finding["code"], []).append(finding)
    return groups


def write_custom_findings(writer: Writer, shown: Sequence[Account] = ()) -> list[Block]:
    """Return the title and the advice of one finding of each rule.

    `shown` are the incidents that the document describes, beginning with the main one.  A finding that leads one of
    them is listed too, because an incident's steps include only the first safe step of the finding's advice.
    """
    items = []
    for findings in group_custom_findings(writer).values():
        chosen = _choose_finding(findings, shown)
        title = writer.refer(end_sentence(writer.mark(chosen["title"])), chosen["id"])
        count = plain(f"The rule matched {times(len(findings))}." if len(findings) > 1 else "")
        items.append([*make_paragraphs(join_texts(title, count)), *writer.write_step(facts.get_advice(chosen))])
    return make_section(HEADING, make_list(items))


def _choose_finding(findings: Sequence[Row], shown: Sequence[Account]) -> Row:
    """Return the first finding from the first shown incident that has any, or else the first of all findings."""
    for account in shown:
        finding_ids = set(account.row.get("findings", ()))
        for finding in findings:
            if finding["id"] in finding_ids:
                return finding
    return findings[0]
