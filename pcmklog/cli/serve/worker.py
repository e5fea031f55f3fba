"""The process that analyses and answers.  It has none of the server's threads, so it can fork workers."""

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import nullcontext, suppress
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Literal, NamedTuple

from pcmklog.cli.app import FAILED, print_error
from pcmklog.cli.serve.tools import Tools
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError, interrupted
from pcmklog.query.options import Options

PAGE = 20_000  # characters
NOTHING_FOUND = "Nothing found."
LINE = compile_lazily(rf"[^\n]{{0,{PAGE - 1}}}.", re.DOTALL)  # with its line break, or as much as a page holds
CANCEL = None  # sent in place of a call
WITHHELD = "The analysis failed. The reason may have true names, so only the server's standard error has it."


class Answer(NamedTuple):
    """What the worker sends after the analysis and after each call; after a `fatal` one it ends."""

    outcome: Literal["done", "error", "fatal"]
    text: str = ""


class _CancelledError(Exception):
    """The client no longer waits for the answer."""


def answer_calls(pipe: Connection, other: Connection, paths: list[Path], options: Options, names: Path | None) -> None:
    """Analyse, and then answer each call.  `other` is the server's end of the pipe."""
    other.close()
    os.dup2(2, 1)  # standard output is the protocol's
    try:
        with suppress(EOFError, ConnectionError, KeyboardInterrupt):
            session = _Session(pipe, paths, options, names)
            pipe.send(Answer("done"))
            while True:
                if (call := pipe.recv()) is not CANCEL:
                    pipe.send(session.answer(*call))
    except Exception as error:  # noqa: BLE001 - it becomes a sentence
        if not interrupted(error):
            from pcmklog.report.privacy.secrets.masking import masked
            from pcmklog.report.wording import flatten_text

            print_error(sentence := str(error) if isinstance(error, PcmklogError) else _describe_bug(error))
            with suppress(OSError):
                pipe.send(Answer("fatal", WITHHELD if options.get("redact") else flatten_text(masked(sentence))[:PAGE]))
            raise SystemExit(FAILED) from None


class _Session:
    """One analysis.  The map `names` is locked only during a call, since `analyze --notes` needs it meanwhile."""

    def __init__(self, pipe: Connection, paths: list[Path], options: Options, names: Path | None) -> None:
        from pcmklog import pipeline

        with options.get("cache") or nullcontext():
            self._done = pipeline.explain(pipeline.examine(paths, **options))
        self._pipe, self._options, self._names = pipe, options, names
        self._tools: Tools | None = None

    def answer(self, name: str, page: int, arguments: Mapping[str, object]) -> Answer:
        from pcmklog.privacy import standins
        from pcmklog.report.privacy.redactor import NOT_SEARCHED
        from pcmklog.words import shown_in

        with standins.lock_map(self._names), shown_in(self._done.store.zone):
            ours = self._options.get("redact")
            if self._names and ours and (saved := standins.load(self._names)).known != ours.known:
                self._options["redact"] = ours = saved
                self._tools = None
            self._tools = self._tools or Tools(self._done, self._options, self._check_cancelled)
            try:
                text = cut_page(self._run_tool(name, arguments), page)
                is_empty_search = name == "lines" and text == NOTHING_FOUND
                return Answer("done", f"{text} {NOT_SEARCHED}" if is_empty_search else text)
            except _CancelledError:
                return Answer("error")
            except PcmklogError as error:
                is_masked = name == "show"  # it knows the files by the names that it shows
                sentence = str(error) if is_masked else self._tools.mask_error(str(error), arguments.values())
                return Answer("error", sentence[:PAGE])
            except Exception as error:
                if interrupted(error):
                    raise
                return Answer("error", _describe_bug(error))
            finally:
                if self._names and ours:
                    ours.save(self._names)

    def _run_tool(self, name: str, arguments: Mapping[str, object]) -> Iterator[str]:
        self._check_cancelled()
        for part in getattr(self._tools, name)(**arguments):
            yield part
            self._check_cancelled()

    def _check_cancelled(self) -> None:
        """End the call if the server has sent CANCEL or is gone; nothing else arrives during a call."""
        if self._pipe.poll():
            raise _CancelledError


def cut_page(parts: Iterable[str], page: int) -> str:
    """Return one page of whole lines, reading no further than needed.  No part may end within a line."""
    number, text = 1, ""
    for line in (found[0] for part in parts for found in LINE.finditer(part)):
        if len(text) + len(line) > PAGE:
            if number == page:
                return f"{text}\n[Continued on page {page + 1}.]"
            number, text = number + 1, ""
        text += line
    return (text or NOTHING_FOUND) if number == page else "There is no such page."


def _describe_bug(error: Exception) -> str:
    """Name only the type: the text may quote the bundle."""
    return f"This is a bug in pcmklog ({type(error).__name__}); please report it."
