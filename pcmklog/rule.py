"""What a rule is: a function from the store to findings, with a code, and a module docstring that is its manual page.

    @rule("ORD102", "messaging-shutdown-refused", "warning", reads=("plugin.refused",))
    def shutdown_refused(store: Store) -> Iterator[Finding]: ...

The docstring of the module says what the rule finds, why it matters and what to do, under the headings
`## What it finds`, `## Why it matters` and `## What to do`; reports take explanation and advice from it.
Commands in the advice are references to one table, see `rules/advice/render.py`.
A TOML file beside the module has the rest: event, line and status entries, the impact, and advice for other stacks.
With a `[rule]` section it is a rule by itself.
`docs/contribute/writing-rules.md` describes both.
"""

import importlib
import importlib.util
import pkgutil
import re
import sys
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property
from pathlib import Path

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.detectors.status import detect_entry
from pcmklog.model import SEVERITIES, Finding, Line, PcmklogError
from pcmklog.rules import NO_FAMILIES
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.rules.advice.environment import Environment, detect_environment, stack_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.guard import list_marks
from pcmklog.rules.advice.plan import plan_options
from pcmklog.rules.advice.render import lay_out_template, print_steps, render_advice, render_for_finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.describe import describe_detectors
from pcmklog.rules.engine.events import match_patterns
from pcmklog.rules.engine.general_advice import load_general_advice
from pcmklog.rules.engine.limit import limit_findings
from pcmklog.rules.engine.tables import (
    Declaration,
    RuleTable,
    find_table,
    list_declarations,
    load_user_tables,
    packaged_tables,
)
from pcmklog.rules.engine.titles import complete_title
from pcmklog.state.nodes.stacks import find_stack, has_pacemaker
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline, read_undated_entries

Find = Callable[[Store], Iterator[Finding]]
SECTION = compile_lazily(r"^## (.+?)\n", re.MULTILINE)
# What a finding that only quotes its line has in place of the name and the texts of its rule.
QUOTED_NAME = "quoted-line"
QUOTED_WHY = "This message is not recognised. The line alone does not show whether anything failed."
WHAT, WHY, REMEDY = "What it finds", "Why it matters", "What to do"


@dataclass(frozen=True)
class Rule:
    """A rule with its manual page; `reads` are the kinds of events without which it cannot find anything."""

    code: str
    name: str
    severity: str
    reads: tuple[str, ...]
    find: Find
    doc: str

    @property
    def summary(self) -> str:
        """The first sentence of the page: the fault."""
        return self.doc.strip().split("\n\n")[0].replace("\n", " ")

    @cached_property
    def _sections(self) -> dict[str, str]:
        parts = SECTION.split(self.doc)
        return {title: lay_out_template(text) for title, text in zip(parts[1::2], parts[2::2], strict=True)}

    @property
    def what(self) -> str:
        """What the rule finds."""
        return self._sections.get(WHAT, "")

    @property
    def why(self) -> str:
        """Why it matters."""
        return self._sections.get(WHY, "")

    @cached_property
    def remedy(self) -> str:
        """What to do, on a node of which nothing is known."""
        return render_advice(self._sections.get(REMEDY, ""), Environment())

    @property
    def page(self) -> str:
        """The manual page, with the commands that its advice refers to."""
        return self.write_page(None)

    def write_page(self, shell: str | None) -> str:
        """Return the manual page with the commands of pcs or crmsh, or without a shell those of Pacemaker."""
        head, heading, _ = self.doc.partition(f"## {REMEDY}\n")
        is_template = heading and ("`@" in self._sections[REMEDY] or any(list_marks(self._sections[REMEDY])))
        if not is_template:
            return self.doc
        remedy = render_advice(self._sections[REMEDY], Environment().with_facts(shell=shell))
        return f"{head}{heading}{remedy}\n"

    @property
    def table(self) -> RuleTable:
        """The event, line and status entries, the impact and the further advice of the rule."""
        return find_table(self.code)

    @property
    def detect_status(self) -> Callable[[Store], Iterator[Candidate]] | None:
        """The function of this name in the rule's module, if it has one."""
        return getattr(sys.modules.get(self.find.__module__), "detect_status", None)

    @property
    def detect_last(self) -> Callable[[Store, Container[int | Line]], Iterator[Candidate]] | None:
        """The function of this name in the rule's module, which is given the lines that other detectors have judged."""
        return getattr(sys.modules.get(self.find.__module__), "detect_last", None)

    @property
    def origin(self) -> str:
        """Whether the rule is `built-in` or comes from a `user`."""
        is_packaged = self.find.__module__.startswith("pcmklog.rules.") or self.code in packaged_tables()
        return "built-in" if is_packaged else "user"

    @property
    def detectors(self) -> str:
        """All the ways in which the rule finds its fault, as a Markdown list."""
        return "\n".join(describe_detectors(self.find, self.detect_status, self.table))

    def status_candidates(self, store: Store) -> Iterator[Candidate]:
        """Yield what the rule detects in status output."""
        for entry in self.table.statuses:
            yield from detect_entry(store, entry)
        if self.detect_status is not None:
            yield from self.detect_status(store)

    def findings(self, store: Store) -> Iterator[Finding]:
        """The findings with code, name, default severity, explanation and advice filled in."""
        every = [*map(self.check_fields, self.find(store))]
        if self.table.events:
            reported = {found.entry for found in every if found.entry}
            matches = match_patterns(self.table.events, (*read_undated_entries(store), *read_timeline(store)))
            every += [found for found in matches if found.entry not in reported]
        proofs = EvidenceEvents(store, every)
        yield from (self.complete(store, found, proofs) for found in every)

    def check_fields(self, found: Finding) -> Finding:
        """Return a finding that this rule has made; raise PcmklogError if a user's has a field of the wrong type."""
        if not self.find.__module__.startswith(USERS):
            return found
        from pcmklog.rules.engine.user_findings import check_finding  # noqa: PLC0415 - most runs have no such rule

        return check_finding(found)

    def complete(self, store: Store, found: Finding, proofs: EvidenceEvents | None = None) -> Finding:
        """The finding with what the rule says of it, for the stack of its nodes; `proofs` are its own and others'."""
        if found.is_only_quoted:
            found = replace(found, extra={"program": found.daemon or "the cluster", **found.extra})
        explanation, template = self._choose_texts(store, found)
        proofs = proofs or EvidenceEvents(store, [found])
        steps = render_for_finding(template, Arguments(proofs, replace(found, code=self.code)))
        plan = plan_options(steps, read_final_state(store), replace(found, code=self.code))
        return replace(
            complete_title(found, proofs),
            code=self.code,
            name=QUOTED_NAME if found.is_only_quoted else self.name,
            severity=found.severity or self.severity,
            explanation=explanation,
            advice=print_steps([action.step for action in plan.actions]),
            steps=steps,
            unmet_needs=self._list_unmet_needs(store, found),
        )

    def _list_unmet_needs(self, store: Store, found: Finding) -> tuple[str, ...]:
        if not any(lesson.needs for lesson in self.table.lessons):
            return ()
        return self.table.list_unmet_needs(detect_environment(store, found).satisfies)

    def _choose_texts(self, store: Store, found: Finding) -> tuple[str, str]:
        """Return the explanation of a finding and the template of its advice."""
        if found.is_only_quoted:
            return found.explanation or QUOTED_WHY, found.advice or load_general_advice()["quoted-line"]
        stack = find_stack(store, found)
        by_pacemaker = has_pacemaker(store, stack) and self.code.startswith(("RSC", "FEN"))
        own = {} if by_pacemaker else self._templates_on(stack)
        variant = self.table.variants.get(found.variant, {})
        return (
            own.get("why") or found.explanation or variant.get("why") or self.why,
            own.get("advice") or found.advice or variant.get("advice") or self._sections.get(REMEDY, ""),
        )

    def on(self, stack: str | None) -> Mapping[str, str]:
        """What the rule says on nodes of a stack instead of its page: `why`, `advice`, or neither."""
        texts = self._templates_on(stack)
        environment = stack_environment(stack, pacemaker=False)
        return {key: render_advice(text, environment) if key == "advice" else text for key, text in texts.items()}

    def _templates_on(self, stack: str | None) -> Mapping[str, str]:
        return {key: lay_out_template(text) for key, text in self.table.stacks.get(stack or "", {}).items()}


def bounded(findings: Sequence[Finding]) -> list[Finding]:
    """Limit the findings of a rule: if there are too many, keep the latest, also of each resource, and a summary."""
    return limit_findings(findings)[0]


USERS = "pcmklog_user_rules_"  # how the modules of users' rules are called
_registered: dict[str, Rule] = {}


def rule(code: str, name: str, severity: str, reads: Sequence[str] = ()) -> Callable[[Find], Find]:
    """Return a decorator that registers a function as the rule with this code."""
    if severity not in SEVERITIES:
        raise ValueError(f"rule {code}: {severity!r} is not a severity")

    def register(find: Find) -> Find:
        page = sys.modules[find.__module__].__doc__ or ""
        known = _registered.get(code)
        if known is not None and known.find.__module__ != find.__module__:
            message = f"The rules in {known.find.__module__} and {find.__module__} have the same code, {code}."
            raise PcmklogError(message)
        _registered[code] = Rule(code, name, severity, tuple(reads), find, page)
        return find

    return register


def rules(folders: Sequence[Path] = ()) -> list[Rule]:
    """Load all rules, sorted by code: those of the package `pcmklog.rules`, and those in a user's folders."""
    _import_packaged_rules()
    # What the user gave for another analysis in this process is no rule of this one.
    for code in [code for code, known in _registered.items() if known.find.__module__.startswith(USERS)]:
        del _registered[code]
    for folder in folders:
        _load_folder(folder)
    load_user_tables(folders, [*_registered])
    found = {code: _build_table_rule(code, one) for code, one in list_declarations().items()}
    if twice := sorted(found.keys() & _registered.keys()):
        message = f"The rule in {_registered[twice[0]].find.__module__} has the code of another, {twice[0]}."
        raise PcmklogError(message)
    return [one for _, one in sorted((found | _registered).items())]


def _build_table_rule(code: str, declared: Declaration) -> Rule:
    """Return the rule that a table declares; its entries find all its faults."""
    sections = {WHAT: declared.what, WHY: declared.why, REMEDY: declared.advice}
    page = "\n".join([f"{declared.summary}\n", *(f"## {title}\n{text}\n" for title, text in sections.items())])
    kinds = sorted({kind for entry in find_table(code).lines for kind in entry.pattern.kinds})
    return Rule(code, declared.name, declared.severity, declared.reads or tuple(kinds), lambda _store: iter(()), page)


@cache
def _import_packaged_rules() -> None:
    for family in pkgutil.iter_modules(importlib.import_module("pcmklog.rules").__path__):
        if family.name not in NO_FAMILIES:
            package = importlib.import_module(f"pcmklog.rules.{family.name}")
            for module in pkgutil.walk_packages(getattr(package, "__path__", ()), f"{package.__name__}."):
                importlib.import_module(module.name)


def chosen(known: Sequence[Rule], select: Sequence[str] = (), ignore: Sequence[str] = ()) -> list[Rule]:
    """Return the rules whose codes begin with one of `select` (all if there is none) and with none of `ignore`.

    Both are codes or their beginnings (`FEN`, `ORD1`), in lists with commas.  Raises PcmklogError for what no code
    begins with.
    """
    wanted, unwanted = _codes(known, select), _codes(known, ignore)
    return [
        rule for rule in known if (not wanted or rule.code.startswith(wanted)) and not rule.code.startswith(unwanted)
    ]


def _codes(known: Sequence[Rule], lists: Sequence[str]) -> tuple[str, ...]:
    texts = [lists] if isinstance(lists, str) else lists
    codes = tuple(code.strip().upper() for text in texts for code in text.split(",") if code.strip())
    for code in codes:
        if not any(rule.code.startswith(code) for rule in known):
            message = f"There is no rule {code} and no family of that name; `pcmklog rules list` lists them."
            raise PcmklogError(message)
    return codes


def _load_folder(folder: Path) -> None:
    if not folder.is_dir():
        raise PcmklogError(f"The folder of rules {folder} does not exist.")
    for path in sorted(folder.glob("*.py")):
        name = f"{USERS}{path.stem}"
        spec = importlib.util.spec_from_file_location(name, path)
        if spec is None or spec.loader is None:
            continue
        module = importlib.util.module_from_spec(spec)
        sys.modules[name] = module
        try:
            spec.loader.exec_module(module)
        except PcmklogError:
            raise
        except Exception as error:
            raise PcmklogError(f"The rule {path} cannot be loaded: {type(error).__name__}: {error}.") from error
