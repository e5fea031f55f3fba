"""Write the part "What to do": one numbered list, which begins with the steps that restore the service."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import groupby

from pcmklog.report import facts
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import Block, Items, make_paragraphs, make_section, plain
from pcmklog.report.document.writer import Writer
from pcmklog.report.postmortem.types import has_own_steps, list_closing_checks
from pcmklog.words import COMMAND, join_in_order

HEADING = "What to do"
READ_EVIDENCE = "Look for the cause among the changes and unusual log messages from that period:"
OPEN_WORK = "Finish the planned work:"
MAX_OPEN_WORK = 3


class _Plan:
    """Numbers the steps of a document, and lists each of them once."""

    def __init__(self, writer: Writer, labels: Mapping[str, str]) -> None:
        self._writer, self._labels = writer, labels
        self._numbers: dict[str, int] = {}
        self._count = 0
        self._lead = ""
        self.has_introductions = False

    def add(self, steps: Sequence[str], subject: Account | str = "", *, is_sequence: bool = False) -> list[Block]:
        """Return the steps that are new, after an introduction or the name of their incident.

        In a sequence, a step that was listed before becomes a reference to it.
        """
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
        return [*make_paragraphs(plain(self._introduce(subject))), Items(items, first)]

    def _introduce(self, subject: Account | str) -> str:
        lead = subject if isinstance(subject, str) else self._name_incident(subject)
        is_continued, self._lead = lead == self._lead, lead
        self.has_introductions |= bool(lead)
        return "" if is_continued else lead

    def _name_incident(self, account: Account) -> str:
        label = self._labels.get(account.incident["id"])
        return f"For {label}:" if label else ""


def write_actions(
    writer: Writer,
    accounts: Sequence[Account],
    labels: Mapping[str, str] | None = None,
    minor: Mapping[str, Account] | None = None,
) -> list[Block]:
    """Return the steps of some incidents, the most urgent first.  `labels` name the incidents by their ids.

    The steps of the `minor` incidents, which are given by their names, come last.
    """
    plan = _Plan(writer, labels or {})
    restoring, preventing = _add_steps(plan, writer, accounts)
    for name, account in (minor or {}).items():
        steps = [*account.incident["actions"], *_list_tests(account), *_list_prevention(account, is_minor=True)]
        preventing += plan.add(steps, f"For {name}:", is_sequence=bool(account.incident.get("precautions")))
    remarks = (account.incident.get("steps_remark", "") for account in accounts if _has_our_steps(account))
    closing = make_paragraphs(plain(next(filter(None, remarks), "")), tone="quiet")
    blocks = _join_lists([*restoring, *preventing])
    return make_section(HEADING, [*blocks, *closing] if blocks else [])


def split_actions(writer: Writer, accounts: Sequence[Account]) -> tuple[list[Block], list[Block]]:
    """Return the steps that restore the service, and those that remove the cause or prevent a recurrence."""
    return _add_steps(_Plan(writer, {}), writer, accounts)


def _add_steps(plan: _Plan, writer: Writer, accounts: Sequence[Account]) -> tuple[list[Block], list[Block]]:
    restoring = plan.add(writer.noted.get("steps", ()))
    plan.has_introductions = bool(restoring)
    for account in accounts:
        restoring += plan.add(account.incident["now"], account, is_sequence=True)
    open_work = _list_open_work(writer, accounts)
    if not any(account.incident["fix"] for account in accounts):  # else the work could repeat the fault on a good node
        restoring += plan.add(open_work, OPEN_WORK)
    checks = [check for account in accounts for check in list_closing_checks(account.incident)][:1]
    if restoring:
        restoring += plan.add(checks, "Finally:" if plan.has_introductions else "")
    if restoring or writer.postmortem.get("narrative", {}).get("is_restored", False):
        checks = []
    preventing: list[Block] = []
    for account in accounts:
        steps = [*account.incident["fix"], *_list_tests(account), *checks, *_list_prevention(account)]
        is_sequence = bool(account.incident.get("precautions"))
        preventing += plan.add(steps if steps != checks else (), account, is_sequence=is_sequence)
    preventing += plan.add(open_work, f"Only after the steps above, {OPEN_WORK.lower()}")
    return restoring, preventing


def _list_prevention(account: Account, *, is_minor: bool = False) -> list[str]:
    """Return the preventive steps.  Ours are general advice, which a customer gets only for a main, known cause."""
    incident = account.incident
    is_ours = incident["prevention"] == incident.get("automatic", incident)["prevention"]
    if account.writer.reader == "customer" and is_ours and (is_minor or not account.is_established):
        return []
    return incident["prevention"]


def _join_lists(blocks: Sequence[Block]) -> list[Block]:
    """Return the blocks with lists that directly follow each other as one."""
    joined: list[Block] = []
    for block in blocks:
        if joined and isinstance(last := joined[-1], Items) and isinstance(block, Items):
            joined[-1] = last._replace(items=[*last.items, *block.items])
        else:
            joined.append(block)
    return joined


def _has_our_steps(account: Account) -> bool:
    return bool(account.incident["actions"]) and not has_own_steps(account.incident)


def _list_tests(account: Account) -> list[str]:
    """Return the steps that would decide between the possible causes; if no step is known, where to look."""
    incident, report = account.incident, account.writer.report
    if (
        account.is_overruled
        or has_own_steps(incident)
        or (account.is_established and not account.narrative["possible_causes"])
    ):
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
    """Return the steps of a report without an incident, or an author's in their place."""
    steps = writer.noted.get("steps", steps)
    if len(steps) == 1:
        return make_section(HEADING, writer.write_step(steps[0]))
    return make_section(HEADING, _Plan(writer, {}).add(steps))
