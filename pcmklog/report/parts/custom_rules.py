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


def write_custom_findings(writer: Writer, advised: Sequence[Account] = ()) -> list[Block]:
    """Return the title and the advice of one finding of each rule.

    `advised` are the incidents whose steps the document already prints.  Their advice is not repeated.
    """
    printed = {account.incident["steps_of"] for account in advised if account.incident["actions"]}
    headlines = {account.row.get("headline") for account in advised}
    items = []
    for findings in group_custom_findings(writer).values():
        # A finding that gives an incident its title and its steps has already been reported in full.
        unreported = [finding for finding in findings if finding["id"] not in printed & headlines]
        if not unreported:
            continue
        first = unreported[0]
        title = writer.refer(end_sentence(writer.mark(first["title"])), first["id"])
        count = plain(f"The rule matched {times(len(findings))}." if len(findings) > 1 else "")
        advice = [] if first["id"] in printed else writer.write_step(facts.get_advice(first))
        items.append([*make_paragraphs(join_texts(title, count)), *advice])
    return make_section(HEADING, make_list(items))
