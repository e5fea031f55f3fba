"""Write the recommended actions: one numbered list in the parts "Restore the service" and "Prevent a recurrence"."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import groupby

from pcmklog.report import facts
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import Block, Items, make_paragraphs, make_section, plain
from pcmklog.report.document.writer import Writer
from pcmklog.report.postmortem.plan_parts import PREVENT, RESTORE
from pcmklog.report.postmortem.types import has_own_steps, list_closing_checks
from pcmklog.words import COMMAND, join_in_order

HEADING = "Recommended actions"
NO_ACTION = "No action is needed."
CAN_RECUR = "The failure can recur until its cause is found."
READ_EVIDENCE = "Look for the cause among the changes and unusual log messages from that period:"
OPEN_WORK = "Finish the planned work:"
MAX_OPEN_WORK = 3


class _Plan:
    """Numbers the steps of a document, and lists each of them once."""

    def __init__(self, writer: Writer) -> None:
        self._writer = writer
        self._numbers: dict[str, int] = {}
        self._count = 0

    def add(self, steps: Sequence[str], lead: str = "", *, is_sequence: bool = False) -> list[Block]:
        """Return the steps that are new.  In a sequence, a step that was listed before becomes a reference to it."""
        steps = [*dict.fromkeys(steps)]
        if all(step in self._numbers for step in steps):
            return []
        first = self._count + 1
        items: list[Sequence[Block]] = []
        for is_listed, run in groupby(steps, key=lambda step: step in self._numbers):
            own = [*run]
            if not is_listed:
                self._numbers.update((step, first + len(items) + place) for place, step in enumerate(own))
                items += map(self._writer.write_step, own)
            elif is_sequence:
                numbers = join_in_order([str(self._numbers[step]) for step in own])
                reference = f"Take step{'s' if own[1:] else ''} {numbers}, if you have not done so yet."
                items.append(make_paragraphs(plain(reference)))
        self._count = first + len(items) - 1
        return [*make_paragraphs(plain(lead)), Items(items, first)]


def write_actions(writer: Writer, accounts: Sequence[Account], labels: Mapping[str, str] | None = None) -> list[Block]:
    """Return the steps of some incidents, the most urgent first.  `labels` name the incidents by their ids."""
    plan = _Plan(writer)
    restoring: list[Block] = []
    for account in accounts:
        restoring += plan.add(account.incident["now"], _introduce(account, labels), is_sequence=True)
    open_work = _list_open_work(writer, accounts)
    if not any(account.incident["fix"] for account in accounts):  # else the work could repeat the fault on a good node
        restoring += plan.add(open_work, OPEN_WORK)
    checks = [check for account in accounts for check in list_closing_checks(account.incident)][:1]
    is_restored = writer.postmortem.get("narrative", {}).get("is_restored", False)
    if restoring:
        restoring = _append_steps(restoring, plan.add(checks), is_merged=labels is None)
        checks = []
    elif is_restored and not any(one.has_noted_advice or one.incident.get("precautions") for one in accounts):
        restoring, checks = make_paragraphs(plain(NO_ACTION)), []
    preventing: list[Block] = []
    for account in accounts:
        steps = [*account.incident["fix"], *_list_tests(account), *checks, *account.incident["prevention"]]
        lead = _introduce(account, labels) or ("" if account.is_established or account.is_overruled else CAN_RECUR)
        preventing += plan.add(
            steps if steps != checks else (), lead, is_sequence=bool(account.incident.get("precautions"))
        )
    preventing += plan.add(open_work, f"Only after the steps above, {OPEN_WORK.lower()}")
    remarks = (account.incident.get("steps_remark", "") for account in accounts if _has_our_steps(account))
    closing = make_paragraphs(plain(next(filter(None, remarks), "")), tone="quiet")
    (preventing or restoring).extend(closing if preventing or restoring else ())
    return make_section(HEADING, [*make_section(RESTORE, restoring), *make_section(PREVENT, preventing)])


def _introduce(account: Account, labels: Mapping[str, str] | None) -> str:
    return f"For {labels[account.incident['id']]}:" if labels and account.incident["id"] in labels else ""


def _append_steps(blocks: list[Block], more: list[Block], *, is_merged: bool) -> list[Block]:
    last = blocks[-1]
    if more and is_merged and isinstance(last, Items) and isinstance(more[0], Items):
        return [*blocks[:-1], last._replace(items=[*last.items, *more[0].items])]
    return [*blocks, *make_paragraphs(plain("Finally:" if more else "")), *more]


def _has_our_steps(account: Account) -> bool:
    return bool(account.incident["actions"]) and not has_own_steps(account.incident)


def _list_tests(account: Account) -> list[str]:
    """Return the steps that would decide between the possible causes; if no step is known, where to look."""
    incident, report = account.incident, account.writer.report
    if account.is_overruled or (account.is_established and not account.narrative["possible_causes"]):
        return []
    tests = [test for entry in incident.get("suspects", ()) if (test := entry.get("test"))]
    has_other_step = incident["actions"] or incident.get("key_lines") or report["postmortem"]["needed"]
    if tests or has_other_step or facts.is_excerpt(report) or account.writer.reader == "customer":
        return [test for test in tests if test not in incident["actions"]]
    return [f"{READ_EVIDENCE}\n`pcmklog evidence <bundle> {incident['id']}`"]


def _list_open_work(writer: Writer, accounts: Sequence[Account]) -> list[str]:
    """Return the steps that finish planned work, unless an author or a risk to the data decides what to do."""
    incidents = [account.incident for account in accounts]
    if any(incident.get("precautions") or has_own_steps(incident) for incident in incidents):
        return []
    work = [
        entry for entry in writer.postmortem.get("planned_work", ()) if entry["deviations"] and not entry["is_minor"]
    ]
    advised = {command for incident in incidents for step in incident["actions"] for command in COMMAND.findall(step)}
    steps = (step for entry in work[-MAX_OPEN_WORK:] for step in entry["actions"])
    return [step for step in steps if advised.isdisjoint(COMMAND.findall(step))]


def write_review_actions(writer: Writer, steps: Sequence[str]) -> list[Block]:
    """Return the steps of a report without an incident."""
    if len(steps) == 1:
        return make_section(HEADING, writer.write_step(steps[0]))
    return make_section(HEADING, _Plan(writer).add(steps))
