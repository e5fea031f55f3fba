"""Places where nothing says whether a value is secret: edits, lines of files, and the values of parameters."""

from collections.abc import Iterator
from functools import cache, partial
from typing import TYPE_CHECKING

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.blocks.code_blocks import LANGUAGE, OPENING_FENCE
from pcmklog.report.privacy.secrets import ansible_tasks, logons, parameters, stack_traces
from pcmklog.report.privacy.secrets.known_values import fold_case
from pcmklog.state.host.commands import written_texts
from pcmklog.state.host.peers.plain_values import Span

if TYPE_CHECKING:
    from pcmklog.store import Store

# ruff: noqa: PLC0415 - few bundles need what reads the store

MARKS = (*written_texts.MARKS, *stack_traces.MARKS, *parameters.MARKS, *ansible_tasks.MARKS, "/etc/")
SIGNS = (stack_traces.CALL, logons.SIGN)
"""A text in lower case with such a place has one of the marks or signs."""
ADVISED = compile_lazily(r"(?m)(?:^ *|(?<=[:.`] ))`[^`]+`(?!\S)")
"""A command of our advice, which has to stay as it is."""
AUTHORED = compile_lazily(rf"(?ms)^(`{{3,}})(?:{LANGUAGE})?\n.*?\n\1$|{ADVISED.pattern.removeprefix('(?m)')}")
"""That, or code in notes; a log line has no such block, even if it decodes to one."""


def find_unnamed_values(text: str, original: str, store: Store | None) -> Iterator[Span]:
    """Yield the values in such places that are not plainly harmless.

    `text` is the `original`, perhaps decoded.
    """
    kept = AUTHORED if OPENING_FENCE.search(original) else ADVISED
    logged = kept.sub(lambda command: "`" * len(command[0]), text) if "`" in text else text
    low = fold_case(logged)
    has_lost_escapes = "s/" in original and "\\/" in original and "\\/" not in text  # which a script of sed needs
    if _build_finder(written_texts.MARKS).find_all(low) and not has_lost_escapes:
        yield from written_texts.find_hidden_values(logged, partial(_is_public, store))
    if task := ansible_tasks.parse_task(text):
        yield from ansible_tasks.find_hidden_values(task, partial(_is_public, store))
    if stack_traces.CALL.search(low) or _build_finder(stack_traces.MARKS).find_all(low):
        yield from stack_traces.find_trace_values(logged)
    yield from logons.find_passwords(logged)
    if _build_finder(parameters.MARKS).find_all(low):
        yield from parameters.find_parameter_secrets(logged, store)
    if store and "/etc/" in text and " " in text:
        from pcmklog.state.host.peers.quoted_lines import find_hidden_in_quotes

        yield from find_hidden_in_quotes(store, text)


@cache
def _build_finder(marks: tuple[str, ...]) -> automata.TextFinder:
    return automata.TextFinder(marks)


def _is_public(store: Store | None, value: str) -> bool:
    if store is None:
        return False
    from pcmklog.state.host.peers.named_values import is_public_value

    return is_public_value(store, value)
