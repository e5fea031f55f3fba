"""Turn the steps that a rule wrote into the advice of a finding.

A step is a sentence, followed by commands on lines of their own:

    1. [reads] Check the free space:
       @show-free-space-of files=/var/lib/pacemaker on=each

`@name` refers to the table of commands; `key=value` gives an argument (with `_` for a blank in its name), and `on` the
place.  The result has the spelling for the node in backticks, the place above it, and a warning where the table
has one.  A step whose commands all do not exist on the node is left out.  guard.py describes the mark in brackets.

Where it is known which logs the bundle has, a command that reads one of them is left out.  If it is the first below a
passage marked `[reads]`, that passage goes too, with its other commands, unless one of those reads a missing log.

`@goal node-runs node=<peer>` leaves the recovery to that runbook (runbook.py), and adds no text.  It takes `form`, the
placeholders of that form, `when` for a clause that opens the runbook's step, and `stack` if the repair changes that.

What a command changes in the configuration is tried first.  If a check would then fail, the step ends before the
sentence of that command, and says why.  Where the sentence has the reader edit corosync.conf, the reference below it
states that edit: `sets="quorum.two_node=1 quorum.auto_tie_breaker="`, where an empty value removes a setting.

The caution for a risk (step_guard.py) is shown on its own line, before the sentence that declares the risk.
So are the running services that a command can interrupt by editing the CIB (edit_cautions.py).

A command that is written out in backticks stays as it is, but for its placeholders, unless the table has the same
spelling and another one for the node.  Below it, a line `With CMAN:`, `With Corosync 1.x:` or `On SysV:` introduces the
command that takes its place there.
"""

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from itertools import count, pairwise
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import AdviceStep, Goal, PcmklogError, Premise
from pcmklog.rules.advice.arguments import SHARED_MEMORY, Arguments, is_valid, list_signs, quote_argument
from pcmklog.rules.advice.edits import SET_COROSYNC, Edit, EditCautions, Forecast, Lookup
from pcmklog.rules.advice.environment import Environment, detect_environment
from pcmklog.rules.advice.final_state import is_possible, read_state
from pcmklog.rules.advice.guard import (
    CAUTION,
    HARMLESS,
    PREMISE,
    STATED_GOAL,
    Signs,
    begins_inquiry,
    choose_passages,
    continue_sentence,
    guard_step,
    list_marks,
    list_premises,
    split_passages,
    strip_marks,
    word_stated_goals,
)
from pcmklog.rules.advice.runbook import load_runbooks
from pcmklog.rules.advice.step_draft import StepDraft
from pcmklog.rules.advice.step_guard import StepGuard
from pcmklog.rules.advice.table import FAILED_STOP, WORKING_FENCING, Choice, Spelling, find_by_spelling, load_commands
from pcmklog.state.nodes.stacks import CMAN, PLUGIN, SYSV
from pcmklog.words import COMMAND, PLACEHOLDER, STEP, delimit_path, fill_placeholders, laid_out, listing

REFERENCE = compile_lazily(r"(?m)^[ \t]*(@(?!goal )[a-z][a-z0-9-]*(?: .*)?)$")
GOAL = compile_lazily(r"(?m)(?<!\S)@goal .*$")
LAID_OUT_GOAL = compile_lazily(r"\s*`@goal ([^`\n]+)`")
LAID_OUT_REFERENCE = compile_lazily(r"(?m)^[ \t]*`(@[^`\n]+)`[ \t]*$")
UNINDENTED = compile_lazily(r"(?<=\n)(?=[^\s-])")
UNQUOTED = compile_lazily(r"[\w @=<>/.,:-]*")  # `shlex` takes fifty times as long to split it
CODE = compile_lazily(r"(`[^`\n]*`)")
ABOUT_PACEMAKER = compile_lazily(r"[Pp]acemaker|\b(?:crm_\w+|pcs|stonith_admin|cibadmin|PCMK_\w+)\b")
STACK_LABELS = {"With CMAN:": CMAN, "With Corosync 1.x:": PLUGIN, "On SysV:": SYSV}
PLACES = {"any": "any node", "each": "each node"}
ONE_NODE = "one node"
INDENT = "   "
NOT_YET = "This can stop services or fence a node, so follow the steps for the incident, or first read"
RUNS_NOTHING = "runs nothing"  # a value that is set if the node of a command has no service or quorum to lose
HOSTS_NOTHING = "hosts nothing"  # a value that is set if that node has no resource to stop; other cautions still apply
DANGER = "Danger:"
"""Begins the warning above a command that forces an operation, resets a node or discards data."""


class Reference(NamedTuple):
    """A line of advice, `@name key=value`, that refers to an entry in the table of commands."""

    name: str
    arguments: Mapping[str, str]


def render_advice(template: str, environment: Environment, lookup: Lookup | None = None) -> str:
    """Return the advice for a node as text.  Without `lookup` all placeholders stay, as on the page of a rule."""
    return print_steps([*map(state_goals, render_steps(template, environment, lookup))])


def list_values(goal: Goal) -> dict[str, str]:
    """Return the values for the placeholders of a goal, with its nodes."""
    return {**dict(goal.values), "node": listing(goal.nodes)}


def write_instruction(goal: Goal, *, follows_condition: bool = False) -> str:
    """Return the sentence with which the runbook of a goal opens, behind the condition of that goal."""
    form = load_runbooks()[goal.name].form[goal.form]
    line = form["step"].partition("\n")[0]
    if follows_condition or goal.get("when"):
        line = form.get("conditional", line)
    instruction = fill_text(f"{strip_marks(line).removesuffix(':')}.", list_values(goal).get)
    return continue_sentence(f"{when},", instruction) if (when := goal.get("when")) else instruction


def state_goals(step: AdviceStep) -> AdviceStep:
    """Return a step with its goals in words, for a reader who gets no runbook here."""
    lines = [f"{write_instruction(goal)} {NOT_YET} `pcmklog explain {goal.name}`." for goal in step.goals]
    return step._replace(text="\n".join(filter(None, (step.text, *lines))), goals=())


def print_steps(steps: Sequence[AdviceStep]) -> str:
    """Return steps as numbered text."""
    numbers = count(1)
    return "\n".join(
        f"{next(numbers)}. {UNINDENTED.sub(INDENT, step.text)}" if step.is_numbered else step.text for step in steps
    )


def render_steps(
    template: str, environment: Environment, lookup: Lookup | None = None, signs: Signs = tuple
) -> tuple[AdviceStep, ...]:
    """Return the steps of an advice for a node; text before the first number is an unnumbered step.

    With a `lookup` they are for a real cluster, and those that can lose data need one of the `signs`.
    """
    text = lay_out_template(template) if REFERENCE.search(template) or GOAL.search(template) else template
    renderer = _Renderer(environment, lookup, signs)
    preamble, *steps = split_template(text)
    if environment.facts.get("manager", "pacemaker") != "pacemaker":
        steps = [
            step for step in steps if not ABOUT_PACEMAKER.search(re.sub(r"`@(?!goal pacemaker-).*", "", step))
        ] or steps
    numbered = dict.fromkeys(filter(None, map(renderer.render_step, steps)))  # two may be left as the same check
    opening = renderer.render_step(preamble) if preamble else None
    return (*([opening._replace(is_numbered=False)] if opening else ()), *numbered)


def split_template(template: str) -> list[str]:
    """Return what precedes the first number, and then each step."""
    return re.split(rf"(?m)^{STEP.pattern}", template)


def render_for_finding(
    template: str, arguments: Arguments, has_log: Callable[[str, list[str]], bool] | None = None
) -> tuple[AdviceStep, ...]:
    """Return the steps for the nodes of a finding, with the names and times that are known."""
    finding = arguments.finding
    guest = arguments.get("guest")
    agent = arguments.get("fence agent") if "@query-fence-agent" in template else None  # costs a query
    denied = arguments.get("denied path") if "@show-denied-path" in template else None
    environment = detect_environment(arguments.store, finding).with_facts(
        denied_path=denied and ("shm" if denied == SHARED_MEMORY else "named"),
        time="unknown" if finding.at is None else "known",
        guest=guest and ("container" if guest.startswith("ct:") else "vm"),
        fence_agent=agent and ("fence-agents" if agent.startswith("fence_") else "glue"),
    )
    return render_steps(template, replace(environment, has_log=has_log), arguments.get, lambda: list_signs(arguments))


def lay_out_template(template: str) -> str:
    """Join the lines of each sentence, and keep each command and each reference on a line of its own."""
    return laid_out(GOAL.sub(r"`\g<0>`", REFERENCE.sub(r"`\1`", template)))


def parse_reference(line: str) -> Reference:
    """Parse `@name key=value ...`; raises PcmklogError if the table has no such command."""
    reference = _split_reference(line)
    if reference.name not in load_commands():
        raise PcmklogError(f"The advice refers to @{reference.name}, which is not in the table of commands.")
    return reference


def parse_goal(line: str) -> Reference:
    """Parse `@goal name key=value ...`; raises PcmklogError if there is no such runbook."""
    goal = _split_reference(line.removeprefix("@goal "))
    if goal.name not in load_runbooks() or goal.arguments.get("form", "default") not in load_runbooks()[goal.name].form:
        raise PcmklogError(f"The advice names the goal {goal.name} in a form for which there is no runbook.")
    return goal


def _split_reference(line: str) -> Reference:
    try:
        name, *pairs = (str.split if UNQUOTED.fullmatch(line) else shlex.split)(line.removeprefix("@"))
    except ValueError as error:
        raise PcmklogError(f"The advice `{line}` has a quote that is not closed.") from error
    return Reference(name, {key.replace("_", " "): value for key, _, value in (pair.partition("=") for pair in pairs)})


def fill_text(text: str, lookup: Lookup, unnamed_node: str = "the node") -> str:
    """Fill the placeholders of a sentence; in backticks only with what is safe in a shell."""

    def look_up_words(name: str) -> str | None:
        value = lookup(name) or (unnamed_node if name == "node" else "")
        return delimit_path(name, value) if value and "`" not in value and "\n" not in value else None

    parts = CODE.split(text)
    return "".join(
        fill_command(part, lookup) if part[:1] == "`" else fill_placeholders(part, look_up_words) for part in parts
    )


def fill_command(command: str, lookup: Lookup) -> str:
    """Put the values that are known and of the right type in place of the placeholders."""

    def look_up_argument(name: str) -> str | None:
        value = lookup(name)
        return quote_argument(name, value) if value and is_valid(name, value) else None

    return fill_placeholders(command, look_up_argument)


def describe_place(on: str, node: str | None, all_nodes: frozenset[str] = frozenset()) -> str:
    """Return the words for where a command runs, to follow the word "on"; `node` may be a listing of several."""
    if on == "node":
        return node or "the affected node"
    if on == "other" and len(all_nodes) > 1 and all_nodes <= {*_split_nodes(node)}:
        return "another host with the same setup, if there is one"
    if on == "other":
        return f"a node other than {node}" if node else "another node"
    return PLACES.get(on, on)


def _introduce(step: StepDraft, warning: str, place: str, releases: str, *, is_single: bool) -> None:
    """Write what comes between a sentence and its command: the warning, the place, and the releases that have it."""
    what = "this command" if is_single else "the following"
    where = f"Run {what} on {ONE_NODE if place == PLACES['any'] else place}{f' ({releases})' if releases else ''}:"
    follows_sentence = step.place is None and bool(step.lines)
    last_sentence = step.lines[-1].rpartition(". ")[2] if follows_sentence else ""
    if not (warning or releases) and re.search(rf"\b[Oo]n {re.escape(place)}(?![\w-])", last_sentence):
        return
    if follows_sentence and step.lines[-1].endswith(":"):
        step.lines[-1] = f"{step.lines[-1][:-1]}."
    if warning:
        step.lines.append(f"{INDENT}{warning} {where}")
    elif follows_sentence:
        step.lines[-1] += f" {where}"
    elif place != step.place or releases:
        step.lines.append(f"{INDENT}{where}")


def _reads_log(text: str, names: Sequence[str]) -> bool:
    """Return whether a mark of a step, or one of its commands, names a log."""
    return any(load_commands()[name].default.log for name in names) or any(mark.log for mark in list_marks(text))


def _split_nodes(names: str | None) -> list[str]:
    return [name for name in re.split(r", | and ", names or "") if name]


def _render_commands(choice: Choice, lookup: Lookup) -> Iterator[str]:
    for spelling in (choice.spelling, *choice.alternatives):
        if spelling is not choice.spelling:
            yield f"{spelling.label}:"
        yield from (f"`{fill_command(command, lookup)}`" for command in spelling.run)


def _split_parts(lines: Sequence[str]) -> Iterator[Sequence[str]]:
    """Yield the lines of a step in parts, each with its sentences and the commands below them."""
    is_command = [COMMAND.fullmatch(line.strip()) is not None for line in lines]
    starts = [at for at in range(1, len(lines)) if is_command[at - 1] and not is_command[at]]
    return (lines[start:stop] for start, stop in pairwise((0, *starts, len(lines))))


def _fill_edits(edits: Sequence[Sequence[str]], lookup: Lookup) -> Iterator[Edit]:
    """Yield the edits of an entry in the table of commands, with the values that are known."""
    for verb, *words in edits:
        arguments = tuple(fill_placeholders(word, lambda name: lookup(name) or None) for word in words)
        is_known = all(map(lookup, PLACEHOLDER.findall(" ".join(words))))
        yield Edit(verb, arguments, is_known, [verb, *words[:1]] == ["set-parameter", "<fence device>"])


def _list_edits(spelling: Spelling, lookup: Lookup) -> Iterator[Edit]:
    """Yield what a command changes in the CIB, and what its sentence has the reader change in corosync.conf."""
    yield from _fill_edits(spelling.edits, lookup)
    for path, _, value in (pair.partition("=") for pair in (lookup("sets") or "").split()):
        yield Edit(SET_COROSYNC, (path, value))


def _write_refusal(spelling: Spelling, edit: Edit, failure: str) -> str:
    """Return the sentences that stand in the place of a command after which a check would fail."""
    action = spelling.purpose[0].lower() + spelling.purpose[1:]
    if edit.verb.startswith("set-"):
        *owner, name, value = edit.arguments
        action = (f"set {name}={value}" if value else f"remove {name}") + (f" for {owner[0]}" if owner else "")
    return _flatten(
        f"The usual fix is to {action}. On this cluster, that change would cause another problem, "
        f"which you must resolve first. {failure}"
    )


def _record_command(step: StepDraft, name: str, spellings: Sequence[Spelling], on: str, lookup: Lookup) -> None:
    """Note what a command does.  The first spelling is the chosen one, and the others are its alternatives."""
    chosen = spellings[0]
    step.commands.append(name)
    step.add_effect(chosen.effect, is_harmless=chosen.is_harmless)
    step.command_lines += (fill_command(run, lookup) for one in spellings for run in one.run)
    if chosen.effect != "reads":
        step.changes += ((fill_command(run, lookup), on, lookup("node") or "") for run in chosen.run)
    step.is_safe &= not chosen.is_drastic


def _add_forecast(spelling: Spelling, forecast: Forecast) -> Spelling:
    """Return a spelling with the caution of a forecast, unless it has its own."""
    if not forecast.caution or spelling.precondition:
        return spelling
    consequence, precondition = map(_flatten, forecast.caution)
    return replace(spelling, consequence=consequence, precondition=precondition)


def _flatten(text: str) -> str:
    """Return a sentence with names from a bundle so that none of them can pass for a command."""
    return " ".join(text.replace("`", "'").split())


class _Renderer:
    """Renders the steps of one advice."""

    def __init__(self, environment: Environment, lookup: Lookup | None, signs: Signs) -> None:
        self.signs = signs if lookup else None
        self.environment = environment
        self.lookup: Lookup = lookup or (lambda _: None)
        self.unnamed_node = "the node" if lookup else "<node>"
        self.notes: set[str] = set()
        self.earlier_edits: list[Edit] = []
        self.forecast = environment.forecast
        self.guard = StepGuard(environment.cluster if lookup else None, self.lookup)

    def render_step(self, text: str) -> AdviceStep | None:
        """Return a step; None if all its commands are missing on the node, or the bundle has all that it asks for."""
        names = [parse_reference(line).name for line in LAID_OUT_REFERENCE.findall(LAID_OUT_GOAL.sub("", text))]
        if names and not any(load_commands()[name].choose(self.environment) for name in names):
            return None
        has_guide = any(guide for guide, _ in STATED_GOAL.findall(text))
        template = text.strip() if _reads_log(text, names) else ""
        premises, text = self._read_premises(text), PREMISE.sub("", text)
        if template and self.environment.has_log:
            parts = _split_parts(word_stated_goals(text.strip()).split("\n"))
            text, template = "\n".join(line for part in parts for line in self._drop_searches(part)).strip(), ""
            if not text:
                return None
        guarded = guard_step(text, self.signs)
        goals = [*map(self._read_goal, LAID_OUT_GOAL.findall(guarded))]
        step, guarded = StepDraft(), LAID_OUT_GOAL.sub("", guarded).strip() if goals else guarded.removesuffix("\n")
        guarded = choose_passages(self._replace_if_harmful(guarded), self._is_possible)
        for goal in (goal for goal in goals if goal.get("sets")):
            self._try_edits(step, load_commands()["reload-corosync-conf"].default, goal.get)
        for part in _split_parts(self._choose_by_stack(guarded.split("\n"))):
            if step.commands and self._is_inapplicable(part):
                continue
            before = deepcopy(step) if step.lines else StepDraft()
            self._add_cautions(step, part)
            step.references = sum(COMMAND.fullmatch(line.strip()) is not None for line in part)
            for line in part:
                self._add_line(step, line)
            if step.refusal:
                before.lines.append(f"{INDENT * bool(before.lines)}{step.refusal}")
                step, goals = before, []
                break
            step.lines += step.notes  # below the commands that they are about
            step.notes.clear()
        if not step.lines:
            return None
        return step.finish()._replace(goals=tuple(goals), has_guide=has_guide, template=template, premises=premises)

    def _read_premises(self, text: str) -> tuple[Premise, ...]:
        return tuple(Premise(name, tuple(_split_nodes(self.lookup("node")))) for name in list_premises(text))

    def _is_possible(self, circumstance: str) -> bool:
        return is_possible(read_state(self.environment), circumstance)

    def _replace_if_harmful(self, text: str) -> str:
        """Return a step, or what is advised instead if one of its risks rules it out."""
        if replacement := self.guard.find_replacement(text):
            return split_template(lay_out_template(f"1. {replacement}"))[1].rstrip()
        references = (_split_reference(line) for line in LAID_OUT_REFERENCE.findall(text))
        return self.guard.drop_wants(text, ((name, self._bind(own)) for name, own in references))

    def _add_cautions(self, step: StepDraft, part: Sequence[str]) -> None:
        """Add the cautions for the risks of some sentences and their commands, unless the step already has them."""
        text = "\n".join(part)
        commands = [(name, self._bind(own)) for name, own in map(parse_reference, LAID_OUT_REFERENCE.findall(text))]
        literals = (find_by_spelling(line.strip()[1:-1]) for line in part if COMMAND.fullmatch(line.strip()))
        commands += ((command.name, self.lookup) for command in literals if command)
        existing = [(name, lookup) for name, lookup in commands if load_commands()[name].choose(self.environment)]
        forecast = self._forecast_interruptions(existing)
        step.retries |= forecast.retries
        found = dict.fromkeys((*self.guard.list_cautions(text, existing), *forecast.precautions))
        if cautions := [own for own in found if own not in step.cautions]:
            step.lines.append(
                f"{INDENT * bool(step.lines)}{CAUTION} {choose_passages(' '.join(cautions), self._is_possible)}"
            )
            step.cautions += cautions
        if interruptions := [own for own in forecast.interruptions if own not in step.cautions]:
            step.lines.append(INDENT * bool(step.lines) + " ".join(interruptions))
            step.cautions += interruptions

    def _forecast_interruptions(self, commands: Sequence[tuple[str, Lookup]]) -> EditCautions:
        """Return the cautions for what some commands change in the CIB, also after the earlier ones of the advice."""
        entries = ((load_commands()[name].default, lookup) for name, lookup in commands)
        edits = [edit for own, lookup in entries for edit in _fill_edits((*own.edits, *own.unchecked_edits), lookup)]
        cautions = self.guard.forecast_edits(tuple(edits), tuple(self.earlier_edits))
        self.earlier_edits += edits
        return cautions

    def _is_inapplicable(self, part: Sequence[str]) -> bool:
        """Return whether the only command of a part lacks a name on this cluster, or in a guide, does not exist."""
        references = LAID_OUT_REFERENCE.findall("\n".join(part))
        if len(references) != 1:
            return False
        name, arguments = parse_reference(references[0])
        if self.signs is None:
            return load_commands()[name].choose(self.environment) is None
        needed = load_commands()[name].default.only_with
        return bool(needed) and not self._bind(arguments)(needed)

    def _drop_searches(self, part: Sequence[str]) -> list[str]:
        """Return the lines of some sentences and their commands, without what reads a log that the bundle has."""
        goals = [line for line in part if LAID_OUT_GOAL.fullmatch(line)]
        commands = [line for line in part if COMMAND.fullmatch(line.strip()) and line not in goals]
        *passages, (mark, last) = split_passages("\n".join(line for line in part if line not in (*goals, *commands)))
        uses = [*map(self._judge_command, commands)]
        left = [line for line, use in zip(commands, uses, strict=True) if use != "answered"]
        if mark and mark.effect == "reads" and uses[:1] == ["answered"] and "needed" not in uses:
            last, left = "", []
        elif commands and not left:
            last = re.sub(r":$", ".", last)
        passages.append((None if left else mark, last))  # a command keeps its sentence
        kept = "".join(text for own, text in passages if not (own and self._has_log(own.log, self.lookup("node"))))
        return [*filter(None, (kept.rstrip(), *left, *goals))]

    def _judge_command(self, line: str) -> Literal["answered", "needed", "supplement"]:
        """Return whether a command reads a log of the bundle, must stay, or only looks at something else."""
        if not (found := LAID_OUT_REFERENCE.fullmatch(line)):
            return "needed"
        name, arguments = parse_reference(found[1])
        spelling = load_commands()[name].default
        if not spelling.log:
            return "supplement" if spelling.effect == "reads" else "needed"
        nodes = self._bind(arguments)("node") if arguments.get("on", spelling.on) == "node" else None
        return "answered" if self._has_log(spelling.log, nodes) else "needed"

    def _has_log(self, log: str, nodes: str | None) -> bool:
        has_log = self.environment.has_log
        return bool(log and has_log and has_log(log, _split_nodes(nodes)))

    def _read_goal(self, line: str) -> Goal:
        """Return a goal with the values that its form needs; a placeholder for nodes may list several."""
        name, arguments = parse_goal(line)
        form, lookup = arguments.get("form", "default"), self._bind(arguments)
        wanted = {*PLACEHOLDER.findall(load_runbooks()[name].form[form]["step"]), *arguments} - {"form"}
        values = {key: value for key in sorted(wanted) if (value := lookup(key))}
        if "when" in values:
            values["when"] = self._fill_text(values["when"], self.lookup)
        return Goal(name, tuple(_split_nodes(values.pop("node", ""))), form, (*values.items(),))

    def _add_line(self, step: StepDraft, line: str) -> None:
        code = line.strip()[1:-1] if COMMAND.fullmatch(line.strip()) else ""
        if code.startswith("@"):
            self._add_reference(step, parse_reference(code))
        elif code:
            self._add_literal(step, code, line[: line.index("`")])
        else:
            sentences = self._fill_text(strip_marks(line), self.lookup)
            step.is_inquiry |= not step.lines and begins_inquiry(line)
            if sentences.strip():
                step.add_instruction(sentences.strip())
            for mark in list_marks(line):
                step.add_effect(mark.effect, is_harmless=mark.damage == HARMLESS)
            step.changes += (("", "", "") for mark in list_marks(line) if mark.effect != "reads")
            step.place, line = None, strip_marks(line)
            step.is_safe &= not line.lstrip().startswith(f"{DANGER} ")  # as the author of a rule may write
            step.lines.append(sentences)

    def _try_edits(self, step: StepDraft, spelling: Spelling, lookup: Lookup) -> Forecast:
        """Return what a command would do after the earlier ones of its step, and note in the step if it is refused."""
        if spelling.is_free_form:
            self.forecast = None
        edits = [*_list_edits(spelling, lookup)]
        if not edits or self.forecast is None:
            return Forecast()
        step.edits += edits
        forecast = self.forecast(tuple(step.edits))
        step.additions += (INDENT + _flatten(text) for text in forecast.additions)
        if forecast.failure and not step.refusal:
            step.refusal = _write_refusal(spelling, edits[0], forecast.failure)
        return forecast

    def _add_reference(self, step: StepDraft, reference: Reference) -> None:
        choice = load_commands()[reference.name].choose(self.environment)
        if choice is None:
            return
        spelling, lookup = choice.spelling, self._bind(reference.arguments)
        commands = [f"{INDENT}{line}" for line in _render_commands(choice, lookup)]
        on = self._choose_target(reference, spelling)
        place = describe_place(on, lookup("node"), self.environment.nodes)
        if place == step.place and set(commands) <= set(step.lines):
            return
        spelling = _add_forecast(spelling, self._try_edits(step, spelling, lookup))
        warning = self._choose_warning(spelling, choice, on, lookup)
        shown = step.shorten_warning(warning, place, is_drastic=spelling.is_drastic)
        is_single = len(commands) == 1 and step.references == 1
        _introduce(step, shown, place, self.environment.describe_undecided(spelling.when), is_single=is_single)
        step.warning = warning
        step.lines += commands
        _record_command(step, reference.name, (spelling, *choice.alternatives), on, lookup)
        step.place = "" if choice.alternatives else place  # what follows an alternative must not seem part of it
        self._add_note(step, spelling, lookup)

    def _choose_target(self, reference: Reference, spelling: Spelling) -> str:
        """Return where a command is typed, as its reference or else the table says."""
        on = fill_command(reference.arguments["on"], self.lookup) if "on" in reference.arguments else spelling.on
        if any(map(self.lookup, PLACEHOLDER.findall(on))):  # no name for a command, but good in a sentence
            return self._fill_text(on, self.lookup)
        return on

    def _choose_warning(self, spelling: Spelling, choice: Choice, on: str, lookup: Lookup) -> str:
        """Return the warning for a command, which can differ on a node that runs nothing."""
        if spelling.if_stopped and on == "node" and self.guard.runs_nothing(lookup("node")):
            sentences = (sentence for one in (spelling, *choice.alternatives) for sentence in one.if_stopped)
            return " ".join(dict.fromkeys(sentences))
        return self._render_warning(spelling, lookup)

    def _add_note(self, step: StepDraft, spelling: Spelling, lookup: Lookup) -> None:
        if spelling.note and spelling.note not in self.notes and lookup("note") != "no":
            self.notes.add(spelling.note)
            step.notes.append(f"{INDENT}{spelling.note}")

    def _render_warning(self, spelling: Spelling, lookup: Lookup) -> str:
        if not spelling.precondition or lookup(RUNS_NOTHING):
            return ""
        if lookup(HOSTS_NOTHING) and FAILED_STOP in spelling.consequence:
            return ""
        working_fencing = "[if-fencing] and fencing works[end]"
        spelling = replace(spelling, precondition=spelling.precondition.replace(WORKING_FENCING, working_fencing))
        word = DANGER if spelling.is_drastic else CAUTION
        reason = "no fence device exists" if self.environment.may_fence else "fencing is disabled"
        outcome = f"[if-fencing]the node can be fenced[else]that resource is blocked because {reason}[end]"
        consequence = spelling.consequence.replace(FAILED_STOP, f"If a resource fails to stop, {outcome}")
        warning = f"{word} this {consequence}. Continue only if {spelling.precondition}."
        return self._fill_text(choose_passages(warning, self._is_possible), lookup)

    def _add_literal(self, step: StepDraft, code: str, indent: str) -> None:
        command = find_by_spelling(code)
        choice = command.choose(self.environment) if command else None
        step.commands.append(command.name if command else "")
        if command is None or choice is None:
            step.command_lines.append(fill_command(code, self.lookup))
            step.changes.append((step.command_lines[-1], "node", ""))
            step.lines.append(f"{indent}`{step.command_lines[-1]}`")
            return
        step.add_effect(choice.spelling.effect, is_harmless=choice.spelling.is_harmless)
        step.is_safe &= not choice.spelling.is_drastic
        run = (code,) if choice.spelling is command.default else choice.spelling.run
        warning = [self._render_warning(choice.spelling, self.lookup)] if choice.spelling.is_drastic else []
        commands = [fill_command(one, self._bind({})) for one in run]
        step.command_lines += commands
        step.changes += ((one, choice.spelling.on, "") for one in commands if choice.spelling.effect != "reads")
        step.lines += (f"{indent}{line}" for line in (*warning, *(f"`{one}`" for one in commands)))

    def _bind(self, arguments: Mapping[str, str]) -> Lookup:
        """Return a lookup in which the arguments of a reference come first; `key=<name>` passes another one on."""

        def lookup(name: str) -> str | None:
            if name == "companions":
                return " ".join(self.environment.companions)
            if name not in arguments:
                return self.lookup(name)
            other = PLACEHOLDER.fullmatch(arguments[name])
            return self.lookup(other[1]) if other else arguments[name]

        return lookup

    def _fill_text(self, text: str, lookup: Lookup) -> str:
        return fill_text(text, lookup, self.unnamed_node)

    def _choose_by_stack(self, lines: Sequence[str]) -> list[str]:
        """Return the lines without the written-out commands of other stacks."""
        stack = self.environment.facts.get("stack")
        kept: list[str] = []
        skipping = False
        for line in lines:
            if stack and (stacks := STACK_LABELS.get(line.strip())):
                skipping = stack not in stacks
                while not skipping and kept and COMMAND.fullmatch(kept[-1].strip()):
                    kept.pop()
            elif not (skipping and COMMAND.fullmatch(line.strip())):
                kept.append(line)
                skipping = False
        return kept
