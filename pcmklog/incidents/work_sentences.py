"""Word planned work: its name, its steps its deviations, and what mends these."""

from collections.abc import Mapping
from dataclasses import replace

from pcmklog.incidents.diagnosis.catalogue import Remedy, Wording, fill_entry, make_remedy
from pcmklog.state.procedures.model import Misstep, Work, WorkStep, load_step_kinds
from pcmklog.words import fill_placeholders, list_first, natural

MAX_NAMES = 4
LEFT_OFF = "<nodes> <was> shut down and later booted again"


def name_work(work: Work) -> str:
    """Return what was done as a noun phrase: `rolling upgrade of a and b from Pacemaker 2.1.5 to 3.0.0`."""
    return _fill_work(work, work.procedure.text)


def describe_procedure(work: Work) -> str:
    """Return what was done as a clause: `a and b were rebooted`."""
    was_left_off = all(mark.off_since is not None for mark in work.marks)
    return _fill_work(work, LEFT_OFF if was_left_off else work.procedure.clause)


def _fill_work(work: Work, template: str) -> str:
    marks = work.marks
    fields = {"nodes": "node", "subjects": "subject", "old": "old", "new": "new"}
    names = {key: [*filter(None, dict.fromkeys(getattr(mark, name) for mark in marks))] for key, name in fields.items()}
    names["nodes"].sort(key=natural)
    values = {key: list_first(own, MAX_NAMES) for key, own in names.items()}
    is_plural = len(names["nodes" if "<nodes>" in template else "subjects"]) > 1
    text = _fill(template, values | {"was": "were" if is_plural else "was"})
    is_setting = "setting" in load_step_kinds()[marks[0].kind] and marks[0].old and marks[-1].new
    return f"{text} from {marks[0].old} to {marks[-1].new}" if is_setting else text


def describe_step(step: WorkStep, key: str = "text") -> str:
    """Return a step as a clause, or with the key `ended` how it was taken back; empty if that has no words."""
    if step.off_since is not None and key == "text":
        return f"{step.node} was booted"
    values = {"node": step.node, "subject": step.subject, "old": step.old, "new": step.new}
    return _fill(load_step_kinds()[step.kind].get(key, ""), values)


def describe_misstep(misstep: Misstep, key: Wording = "fact") -> str:
    """Return a deviation as a clause, or another text of its entry."""
    return fill_entry(misstep.kind, key, misstep.values)


def advise_on_misstep(misstep: Misstep) -> Remedy:
    """Return the step that completes the procedure, or takes it back."""
    targets = {f"target {number}": node for number, node in enumerate(misstep.targets)}
    about = misstep.values.get("resource") or misstep.values.get("node", "")
    remedy = make_remedy(misstep.kind, about, {**misstep.values, **targets})
    lines = remedy.step.splitlines()
    copies = (
        fill_placeholders(line, {"target": f"<{name}>"})
        for line in lines
        for name in (targets if "<target>" in line else [""])
    )
    return replace(remedy, step="\n".join(copies))


def _fill(template: str, values: Mapping[str, str]) -> str:
    return fill_placeholders(template, values, needs_all=True).strip()
