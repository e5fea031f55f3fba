"""Describe planned work, such as a rolling upgrade: its name, its steps, and its deviations from the procedure.

The templates of the steps are in `steps.toml`.  The key `text` describes a step, and `ended` describes its reversal.
"""

from collections.abc import Sequence

from pcmklog.incidents.catalogue import Wording, fill_entry
from pcmklog.state.procedures.model import Misstep, Work, WorkStep, load_step_kinds
from pcmklog.words import fill_placeholders, list_first, natural

MAX_NAMES = 4


def name_work(work: Work) -> str:
    """Return what was done as a noun phrase: `rolling upgrade of a and b from Pacemaker 2.1.5 to 3.0.0`."""
    return _fill_steps(work.procedure.text, work.marks)


def describe_step(step: WorkStep, key: str = "text") -> str:
    """Return one step as a clause, or with the key `ended` how it was taken back."""
    return describe_steps([step], key)


def describe_steps(steps: Sequence[WorkStep], key: str = "text") -> str:
    """Return steps of one kind as a clause, or with the key `ended` how they were taken back; empty without words."""
    # A node that stayed off for a long time was not simply rebooted.
    is_late_boot = key == "text" and all(step.off_since is not None for step in steps)
    return _fill_steps("<node> <was> booted" if is_late_boot else load_step_kinds()[steps[0].kind].get(key, ""), steps)


def _fill_steps(template: str, steps: Sequence[WorkStep]) -> str:
    """Fill a template with the values of all steps: `<node> <was> booted` can become `a and b were booted`."""
    fields = ("node", "subject", "old", "new")
    names = {field: [*filter(None, dict.fromkeys(getattr(step, field) for step in steps))] for field in fields}
    names["node"].sort(key=natural)
    values = {field: list_first(listed, MAX_NAMES) for field, listed in names.items()}
    # The verb agrees with the first of these fields that the template uses.
    subject = next((field for field in fields if f"<{field}>" in template), "node")
    values["was"] = "were" if len(names[subject]) > 1 else "was"
    text = fill_placeholders(template, values, needs_all=True).strip()
    is_setting = "setting" in load_step_kinds()[steps[0].kind] and steps[0].old and steps[-1].new
    return f"{text} from {steps[0].old} to {steps[-1].new}" if text and is_setting else text


def describe_misstep(misstep: Misstep, key: Wording = "fact") -> str:
    """Return a deviation as a clause, or another text of its entry."""
    return fill_entry(misstep.kind, key, misstep.values)
