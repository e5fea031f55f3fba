"""Write the part "What to do": one numbered list, which begins with the steps that restore the service."""

from collections.abc import Container, Mapping, Sequence
from itertools import groupby
from typing import Any

from pcmklog.common.text_fit import shorten
from pcmklog.report import wording
from pcmklog.report.blocks.model import Block, Items, make_paragraphs, make_section, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import Incident, Postmortem, replaces_steps
from pcmklog.report.data.types import Report
from pcmklog.report.notes.note_steps import list_dropped_steps, list_noted_steps
from pcmklog.report.parts.account import Account
from pcmklog.words import COMMAND, join_in_order

HEADING = "What to do"
OPEN_WORK = "Finish the planned work:"
LATE_WORK = f"Only after the steps above, {OPEN_WORK.lower()}"
WHOLE_CASE = "For all incidents:"
RESTORE, DO_FIRST = "Restore the service", "Do this first"
REMOVE_CAUSE, PREVENT = "Remove the cause", "Prevent a recurrence"
MAX_OPEN_WORK = 3
MAX_DROPPED_STEP = 160  # characters


class _Plan:
    """Numbers the steps of a document, and lists each of them once."""

    def __init__(self, writer: Writer, labels: Mapping[str, str], postponed: Container[tuple[str, str]] = ()) -> None:
        self._writer, self._labels, self._postponed = writer, labels, postponed
        self._numbers: dict[str, int] = {}
        self._count = 0
        self._lead = ""
        self.has_introductions = False

    def add(self, steps: Sequence[str], subject: Account | str = "", *, is_sequence: bool = False) -> list[Block]:
        """Return the steps that are new, after an introduction or the name of their incident.

        In a sequence, a step that was listed before becomes a reference to it.
        """
        steps = [*dict.fromkeys(map(self._find_listed, steps))]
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

    def _find_listed(self, step: str) -> str:
        """Return the listed step that ends with this one after some condition, or else the step itself."""
        continuation = f", {step[:1].lower()}{step[1:]}"
        return next((listed for listed in self._numbers if listed.endswith(continuation)), step)

    def select_due(self, account: Account, steps: Sequence[str]) -> list[str]:
        """Return the steps of an incident, except one that has to wait for the steps of a later incident."""
        return [step for step in steps if (account.incident["id"], step) not in self._postponed]

    def add_case_steps(self, kind: str) -> list[Block]:
        """Return an author's steps of one kind for the whole case."""
        steps = self._writer.noted.get("steps", {}).get(kind, ())
        return self.add(steps, WHOLE_CASE if self._labels and self.has_introductions else "")

    def end_group(self) -> None:
        """Make the next steps name their incident again, because a label comes before them."""
        self._lead = ""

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
    *,
    is_grouped: bool = False,
) -> list[Block]:
    """Return the steps of some incidents, the most urgent first.  `labels` name the incidents by their ids.

    The steps of the `minor` incidents, which are given by their names, come last.  If the list `is_grouped`, each
    kind of step has a label.
    """
    everyone = [*accounts, *(minor or {}).values()]
    plan = _Plan(writer, labels or {}, _list_postponed([account.incident for account in everyone]))
    restoring, preventing = (_add_groups if is_grouped else _add_steps)(plan, writer, accounts)
    for name, account in (minor or {}).items():
        steps = [*account.incident["actions"], *list_tests(account), *_list_prevention(account, is_minor=True)]
        preventing += plan.add(
            plan.select_due(account, steps), f"For {name}:", is_sequence=bool(account.incident.get("precautions"))
        )
    remarks = (account.incident.get("steps_remark", "") for account in accounts if account.incident["actions"])
    closing = make_paragraphs(plain(next(filter(None, remarks), "")), tone="quiet")
    blocks = _join_lists([*restoring, *preventing])
    return make_section(HEADING, [*blocks, *closing] if blocks else [])


def _list_postponed(incidents: Sequence[Incident]) -> set[tuple[str, str]]:
    """Return the id and the last step of each incident if a later incident has that step after a repair of its own.

    Otherwise a failure would be cleared before its cause is removed.  A warning is never postponed.
    """
    postponed: set[tuple[str, str]] = set()
    for place, incident in enumerate(incidents):
        own = incident["actions"]
        if not own or own[-1] in incident.get("precautions", ()):
            continue
        for later in (other["actions"] for other in incidents[place + 1 :]):
            if own[-1] in later and not {*later[: later.index(own[-1])]} <= {*own}:
                postponed.add((incident["id"], own[-1]))
    return postponed


def split_actions(writer: Writer, accounts: Sequence[Account]) -> tuple[list[Block], list[Block]]:
    """Return the steps that restore the service, and those that remove the cause or prevent a recurrence."""
    return _add_steps(_Plan(writer, {}), writer, accounts)


def _add_steps(plan: _Plan, writer: Writer, accounts: Sequence[Account]) -> tuple[list[Block], list[Block]]:
    restoring = _add_first_steps(plan, accounts)
    open_work = list_open_work(writer, accounts)
    if not has_fix(writer, accounts):  # else the work could repeat the fault on a good node
        restoring += plan.add(open_work, OPEN_WORK)
    preventing = plan.add_case_steps("fix")
    # The incident with the last urgent step continues, so that the list does not leave it and come back.
    urgent = [account for account in accounts if account.incident["now"]][-1:]
    for account in (*urgent, *(other for other in accounts if not urgent or other is not urgent[0])):
        steps = [*account.incident["fix"], *list_tests(account), *_list_prevention(account)]
        is_sequence = bool(account.incident.get("precautions"))
        preventing += plan.add(plan.select_due(account, steps), account, is_sequence=is_sequence)
    preventing += plan.add_case_steps("prevention")
    preventing += plan.add(open_work, LATE_WORK)
    return restoring, preventing


def _add_groups(plan: _Plan, writer: Writer, accounts: Sequence[Account]) -> tuple[list[Block], list[Block]]:
    """Return the steps of all incidents by their kind, and the steps that finish planned work after them."""
    open_work = list_open_work(writer, accounts)
    restoring = _add_first_steps(plan, accounts)
    if not has_fix(writer, accounts):
        restoring += plan.add(open_work, OPEN_WORK)
    plan.end_group()
    fixing = plan.add_case_steps("fix")
    for account in accounts:
        steps = plan.select_due(account, [*account.incident["fix"], *list_tests(account)])
        fixing += plan.add(steps, account, is_sequence=bool(account.incident.get("precautions")))
    plan.end_group()
    preventing = [block for account in accounts for block in plan.add(_list_prevention(account), account)]
    preventing += plan.add_case_steps("prevention")
    first = RESTORE if any(account.row.get("open") for account in accounts) else DO_FIRST
    groups = _label_groups({first: restoring, REMOVE_CAUSE: fixing, PREVENT: preventing})
    return groups, plan.add(open_work, LATE_WORK)


def _label_groups(groups: Mapping[str, Sequence[Block]]) -> list[Block]:
    """Return the groups that have steps, each after its label if there are several."""
    filled = {label: blocks for label, blocks in groups.items() if blocks}
    labelled: list[Block] = []
    for label, blocks in filled.items():
        labelled += [*make_paragraphs(plain(label if len(filled) > 1 else ""), tone="strong"), *blocks]
    return labelled


def has_noted_steps(writer: Writer, accounts: Sequence[Account] = ()) -> bool:
    """Return whether an author has written a step, for the whole case or for one of some incidents."""
    return any(map(list_noted_steps, (writer.noted, *(account.noted for account in accounts))))


def _add_first_steps(plan: _Plan, accounts: Sequence[Account]) -> list[Block]:
    """Return the steps that restore the service.  Those for the whole case come first, unless we have a warning."""
    incidents = [account.incident for account in accounts]
    is_guarded = any(step in incident.get("precautions", ()) for incident in incidents for step in incident["now"])
    blocks = [] if is_guarded else plan.add_case_steps("now")
    for account in accounts:
        blocks += plan.add(plan.select_due(account, account.incident["now"]), account, is_sequence=True)
    return [*blocks, *plan.add_case_steps("now")]


def has_fix(writer: Writer, accounts: Sequence[Account]) -> bool:
    """Return whether we or an author know a step that removes a cause, even if notes have replaced ours."""
    is_ours = any(list_our_steps(account.incident, "fix") for account in accounts)
    is_noted = any(account.incident["fix"] for account in accounts) or writer.noted.get("steps", {}).get("fix")
    return is_ours or bool(is_noted)


def list_our_steps(incident: Incident, kind: str) -> list[str]:
    """Return the steps of one kind that an incident has without notes."""
    ours: Mapping[str, Any] = incident.get("automatic", incident)
    return [*ours.get(kind, ())]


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


def list_tests(account: Account) -> list[str]:
    """Return the steps that would decide between the possible causes."""
    incident = account.incident
    if (
        account.is_overruled
        or replaces_steps(incident, "fix")
        or (account.is_established and not account.narrative["possible_causes"])
    ):
        return []
    tests = [test for entry in incident.get("suspects", ()) if (test := entry.get("test"))]
    return [test for test in tests if test not in incident["actions"]]


def list_open_work(writer: Writer, accounts: Sequence[Account]) -> list[str]:
    """Return the steps that finish planned work, unless an author or a risk to the data decides what to do."""
    incidents = [account.incident for account in accounts]
    if any(list_our_steps(incident, "precautions") or replaces_steps(incident, "now") for incident in incidents):
        return []
    advised = {command for incident in incidents for step in incident["actions"] for command in COMMAND.findall(step)}
    return [step for step in _list_work_steps(writer.postmortem) if advised.isdisjoint(COMMAND.findall(step))]


def _list_work_steps(postmortem: Postmortem) -> list[str]:
    work = [entry for entry in postmortem.get("planned_work", ()) if entry["deviations"] and not entry["is_minor"]]
    return [step for entry in work[-MAX_OPEN_WORK:] for step in entry["actions"]]


def summarize_dropped_steps(report: Report) -> list[str]:
    """Return the beginning of each of our steps that notes have removed, so that their author can check the loss."""
    postmortem: Postmortem = report["postmortem"]
    steps = list_dropped_steps(postmortem)
    if any(replaces_steps(incident, "now") for incident in postmortem["incidents"]):
        advised = {command for step in steps for command in COMMAND.findall(step)}
        steps += (step for step in _list_work_steps(postmortem) if advised.isdisjoint(COMMAND.findall(step)))
    return [shorten(wording.flatten_text(step), MAX_DROPPED_STEP) for step in steps]


def write_review_actions(writer: Writer, steps: Sequence[str]) -> list[Block]:
    """Return the steps of a report without an incident, followed by an author's steps for the whole case."""
    return write_steps(writer, [*dict.fromkeys((*steps, *list_noted_steps(writer.noted)))])


def write_steps(writer: Writer, steps: Sequence[str]) -> list[Block]:
    """Return a section with some steps.  A single step has no number."""
    if len(steps) == 1:
        return make_section(HEADING, writer.write_step(steps[0]))
    return make_section(HEADING, _Plan(writer, {}).add(steps))
