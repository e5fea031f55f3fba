"""Word single claims: what somebody did, what a program logged, and what the diagnosis concludes."""

from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import Wording, expand_entry, fill_phrase, get_entry
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.model import Evidence
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.clauses.causes import name_cause
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.conclusions import collect_values, describe_mechanism
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.narrative.prose import (
    CODE,
    Value,
    command,
    compose,
    join_sentences,
    make_sentence,
    quote,
    say,
    split_names,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.changes.change import LOGS_REQUESTS
from pcmklog.words import NOBODY, PLACEHOLDER, clock, fill_placeholders, join_first

UNIT_CHILD = compile_lazily(r"\([^()]+\)")  # until it executes the program of a unit; systemd: rename_process_from_path
MAX_EDITS = 2
REBOOT_TARGET = "--job-mode=replace-irreversibly reboot.target"
ANONYMOUS = ("", "somebody")
NAME_FIELDS = ("target", "need", "unit", "resource", "path", "device", "victim", "program", "source")


def word_command(user: str, text: str, tool: str = "") -> Prose:
    """Return who ran a command, as a clause."""
    if user in ANONYMOUS:
        return compose("<command> was run", command=command(text))
    if text.endswith(REBOOT_TARGET):  # what `reboot` runs
        return compose("user `<user>` requested a reboot", user=user)
    is_account = user not in TOOLS.values() and " " not in user
    verb = "began a task with the command" if tool in LOGS_REQUESTS else "ran"
    subject = compose("user `<user>`", user=user) if is_account else unmarked(user)
    return compose("<who> <verb> <command>", who=subject, verb=verb, command=command(text))


def word_act(act: object) -> Prose:
    """Return a command or a change of the CIB as a clause; nothing for anything else."""
    if isinstance(act, observed.CommandRun):
        return word_command(act.user, act.quote, act.tool)
    if isinstance(act, Activity):
        is_typed = act.kind == "command" and not act.is_equivalent
        return word_command(act.user, act.subject, act.tool) if is_typed else unmarked(act.text)
    if isinstance(act, Change | observed.ConfigurationChanged):
        subject = (
            "the configuration was changed" if act.user in ANONYMOUS else "user `<user>` changed the configuration"
        )
        if act.program or " " in act.user:
            subject = "<user> changed the configuration"
        edits = join_first(act.edits, MAX_EDITS, "; ")
        return compose(f"{subject} (`<edits>`)" if edits else subject, user=act.program or act.user, edits=edits)
    return []


def name_claim(claim: AnyClaim, line: Evidence | None = None) -> Prose:
    """Return an act, an event or a logged message as a clause, without its time and node."""
    match claim:
        case observed.CommandRun() | observed.ConfigurationChanged():
            return word_act(claim)
        case observed.ProgramLogged():
            return _word_message(claim, line, node=None)
        case observed.PacemakerStarted():
            return compose("Pacemaker started on `<nodes>`", nodes=claim.nodes)
        case observed.NoPlace():
            return _word_barrier(claim)
        case concluded.Concluded():
            return word_entry(claim, "text")
        case _:
            return _word_other_claim(claim)


def _word_other_claim(claim: AnyClaim) -> Prose:
    """Return a claim in the words of its reader.  The command line of a scheduled job is marked as a command."""
    if isinstance(claim, observed.HostRecorded) and claim.job_command and claim.text.endswith(claim.job_command):
        return [*unmarked(claim.text.removesuffix(claim.job_command)), *command(claim.job_command)]
    return unmarked(describe_claim(claim).removesuffix("."), list_names(claim))


def word_claim(claim: AnyClaim, line: Evidence | None = None) -> Prose:
    """Return any claim as one or more sentences, with its time and node."""
    match claim:
        case observed.Found():
            return make_sentence(findings.word_lesson(claim.finding, "cause")) or findings.word_title(claim.finding)
        case observed.ProgramLogged():
            return _add_time(_word_message(claim, line, node=claim.node), claim.at)
        case concluded.EffectStands():
            return word_effect(claim)
        case concluded.KnownProblem():
            return say("<title>", title=unmarked(f"This matches a known problem: {describe_claim(claim)}"))
        case _ if isinstance(claim, (*ACTS, observed.Observed, observed.PacemakerStarted, observed.ShutdownRequested)):
            return _word_act(claim)
        case _:
            return make_sentence(word_entry(claim, "sentence") or name_claim(claim))


def _word_act(claim: AnyClaim) -> Prose:
    """Return something that was done, with its time and node."""
    clause = name_claim(claim)
    if isinstance(claim, observed.CommandRun):
        return _add_time(_add_node(clause, claim.node), claim.at)
    if isinstance(claim, observed.PacemakerStarted | observed.ShutdownRequested) or claim.node in (None, NOBODY):
        return _add_time(clause, claim.at)
    opening = "On `<node>`" if claim.at is None else "At <time> on `<node>`"
    return say(f"{opening}, <clause>", time=clock(claim.at), node=claim.node or "", clause=clause)


def _add_time(clause: Prose, at: float | None) -> Prose:
    return make_sentence(clause) if at is None else say("At <time>, <clause>", time=clock(at), clause=clause)


def _add_node(clause: Prose, node: str | None) -> Prose:
    return compose("<clause> on `<node>`", clause=clause, node=node) if node and node != NOBODY else clause


def _word_message(claim: observed.ProgramLogged, line: Evidence | None, node: str | None) -> Prose:
    program, message = _split_quote(claim, line)
    if program:
        writer = _add_node(compose("`<name>`", name="systemd" if UNIT_CHILD.fullmatch(program) else program), node)
    else:
        writer = compose("`<node>`", node=node) if node else ["the node"]
    return compose("<writer> logged <message>", writer=writer, message=quote(message))


def _word_barrier(claim: observed.NoPlace) -> Prose:
    """Return what kept a resource from running, without the ids of the CIB."""
    reason = unmarked(claim.reason.text, (*claim.reason.ids, claim.reason.subject))
    template = {
        "blocked": "<reason>",
        "blocked later": "later, there was a further obstacle: <reason>",
        "no recovery": "Pacemaker did not recover the service because <reason>",
        "no failover": "no other node could take over because <reason>",
    }[claim.effect]
    if claim.is_older_than_logs:
        template += ". That failure is older than the logs of the node, and Pacemaker tried no new start"
    return compose(template, reason=reason)


def word_effect(claim: concluded.EffectStands, author: Prose | None = None) -> Prose:
    """Return what a change did.  `author` is a clause such as "user `ops` ran `rm x`"."""
    state = _add_node(word_entry(claim, "text"), None if claim.nodes[1:] else claim.node)
    if claim.nodes[1:]:
        state = compose("<state> on `<nodes>`", state=state, nodes=claim.nodes)
    if author:
        state = compose("<state> when <author>", state=state, author=author)
    sentences = [_add_time(state, claim.at)]
    is_edit_shown = any(not isinstance(part, str) and claim.new in part["text"] for part in author or ())
    if claim.new and claim.old and not is_edit_shown:
        sentences.append(say("The edit replaced <old> with <new>", old=quote(claim.old), new=quote(claim.new)))
    elif claim.new and not is_edit_shown:
        sentences.append(say("The edit added <new>", new=quote(claim.new)))
    if claim.is_requested and claim.role == "candidate":
        sentences.append(["The log shows the request, but not its result."])
    return join_sentences(sentences)


def word_link(claim: concluded.EffectStands) -> Prose:
    """Return what the changed thing is to the service that failed; nothing if its name shows that."""
    values = _list_values(claim)
    values["it"] = claim.need if claim.need.startswith("/") else claim.target
    suspicion = fill_phrase("suspicions", claim.effect, values) if claim.role == "candidate" else ""
    if claim.target.lower() == claim.user.lower():
        return []
    return make_sentence(unmarked(suspicion or fill_phrase("parts", claim.part, values), list_names(claim)))


def word_mechanism(claim: AnyClaim) -> Prose:
    """Return how a cause leads to the failure; nothing if the catalogue does not say."""
    if isinstance(claim, observed.Found):
        return make_sentence(findings.word_lesson(claim.finding, "mechanism"))
    if mechanism := make_sentence(
        word_entry(claim, "mechanism") or unmarked(describe_mechanism(claim), list_names(claim))
    ):
        return mechanism
    return word_link(claim) if isinstance(claim, concluded.EffectStands) else []


def word_explanation(claim: AnyClaim) -> Prose:
    """Return the general rule behind a cause; nothing if the catalogue has none."""
    if isinstance(claim, concluded.KnownProblem):
        return unmarked(claim.match.problem.what)
    if explanation := word_entry(claim, "explanation"):
        return explanation
    return findings.word_lesson(claim.finding, "explanation") if claim.finding else []


def word_because(claim: AnyClaim) -> Prose:
    """Return a cause as a short clause that can follow "because"; nothing if it has none."""
    if isinstance(claim, observed.Found):
        return findings.word_lesson(claim.finding, "because") or findings.name_event(claim.finding)
    if isinstance(claim, concluded.UnitOutOfOrder) and not UNIT_NAME.fullmatch(claim.unit):
        return word_entry(claim, "because")  # as plain text, a path in the description would be marked as a name
    return unmarked(name_cause(claim), list_names(claim))


def word_unit(unit: str) -> Prose:
    """Return the name of a systemd unit or, if only its description is known, a phrase that quotes the description."""
    return compose("`<unit>`", unit=unit) if UNIT_NAME.fullmatch(unit) else ["the unit ", *quote(unit)]


def word_entry(claim: AnyClaim, key: Wording) -> Prose:
    """Return a text of the claim's entry in the catalogue; nothing if it has none, or lacks a value."""
    values = _list_values(claim)
    template = expand_entry(concluded.name_entry(claim), key, values)
    if key != "text" and not all(values.get(needed) for needed in PLACEHOLDER.findall(template)):
        return []
    in_code = {needed for _, code in CODE.findall(template) for needed in PLACEHOLDER.findall(code)}
    if "`" not in template and key != "explanation":  # such as the cause of a user
        return unmarked(fill_placeholders(template, values), list_names(claim))
    typed: dict[str, Value] = {own: unmarked(value) for own, value in values.items()}
    typed |= {own: split_names(values[own]) for own in in_code if own in values}
    if isinstance(claim, concluded.UnitOutOfOrder | concluded.StartHeldUp):
        return compose(template.replace("`<unit>`", "<unit>"), typed, unit=word_unit(claim.unit))
    return compose(template, typed)


def _list_values(claim: AnyClaim) -> dict[str, str]:
    if isinstance(claim, concluded.Concluded):
        length = {"length": spell_duration(claim.seconds)} if claim.seconds else {}
        return collect_values(replace(claim, seconds=None)) | length | dict(claim.values)
    values = {key: value for key, value in vars(claim).items() if isinstance(value, str)}
    values |= {key: ", ".join(getattr(claim, key, ())) for key in ("nodes", "missing", "peers")}
    seconds = getattr(claim, "seconds", None)
    return values | {"at": clock(claim.at) if claim.at else "", "length": spell_duration(seconds) if seconds else ""}


def list_names(claim: AnyClaim) -> list[str]:
    """Return the values of a claim that are names."""
    if isinstance(claim, observed.RuleStates):
        return [value for value in claim.named if " " not in value and not value[:1].isdigit()]
    if isinstance(claim, concluded.ParameterChanged):
        return [claim.value.owner, claim.value.name]
    if isinstance(claim, observed.NoPlace):
        return [*claim.reason.ids, claim.reason.subject]
    if isinstance(claim, concluded.Concluded):
        entry = get_entry(claim.kind)
        codes = (code for _, code in CODE.findall(f"{entry.text} {entry.because}"))
        return [claim.get_value(needed) for code in codes for needed in PLACEHOLDER.findall(code)]
    names = (getattr(claim, field, "") for field in NAME_FIELDS)
    return [own for own in names if isinstance(own, str) and " " not in own and own != own.capitalize()]


def _split_quote(claim: observed.ProgramLogged, line: Evidence | None) -> tuple[str, str]:
    """Return program and message; where the line has both in one piece, as a message without a program.

    What looks like a program may be the word by which a secret behind it is recognised later.
    """
    whole = f"{claim.program}: {claim.quote}"
    is_one_piece = claim.program and line is not None and " ".join(whole.split()) in " ".join(line.text.split())
    return ("", whole) if is_one_piece else (claim.program, claim.quote)
