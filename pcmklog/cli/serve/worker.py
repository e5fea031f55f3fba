"""The process that analyses and answers.  It has none of the server's threads, so it can fork workers."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from contextlib import suppress
from multiprocessing.connection import Connection
from pathlib import Path

from pcmklog.cli.app import FAILED, print_error
from pcmklog.cli.serve.tools import Tools
from pcmklog.model import PcmklogError, interrupted
from pcmklog.query.options import Options

PAGE = 20_000  # characters


def answer_calls(pipe: Connection, other: Connection, paths: list[Path], options: Options, names: Path | None) -> None:
    """Analyse; then send for each call whether it succeeded, and its text.  `other` is the server's end of the pipe."""
    other.close()
    os.dup2(2, 1)  # standard output is the protocol's
    try:
        with suppress(EOFError, ConnectionError, KeyboardInterrupt):
            session = _Session(paths, options, names)
            while True:
                pipe.send(session.answer(*pipe.recv()))
    except Exception as error:  # noqa: BLE001 - it becomes a sentence
        if not interrupted(error):
            print_error(str(error) if isinstance(error, PcmklogError) else _describe_bug(error))
            raise SystemExit(FAILED) from None


class _Session:
    """One analysis.  The map `names` is locked only during a call, since `analyze --notes` needs it meanwhile."""

    def __init__(self, paths: list[Path], options: Options, names: Path | None) -> None:
        from pcmklog import pipeline

        self._done, self._options, self._names = pipeline.explain(pipeline.examine(paths, **options)), options, names
        self._tools: Tools | None = None

    def answer(self, name: str, page: int, arguments: Mapping[str, object]) -> tuple[bool, str]:
        from pcmklog.report.privacy import standins
        from pcmklog.words import shown_in

        with standins.lock_map(self._names), shown_in(self._done.store.zone):
            ours = self._options.get("redact")
            if self._names and ours and (saved := standins.load(self._names)).known != ours.known:
                self._options["redact"] = ours = saved
                self._tools = None
            self._tools = self._tools or Tools(self._done, self._options)
            try:
                return True, cut_page(getattr(self._tools, name)(**arguments), page)
            except PcmklogError as error:
                is_masked = name == "show"  # it knows the files by the names that it shows
                return False, (str(error) if is_masked else self._tools.mask_error(str(error), arguments.values()))[
                    :PAGE
                ]
            except Exception as error:
                if interrupted(error):
                    raise
                return False, _describe_bug(error)
            finally:
                if self._names and ours:
                    ours.save(self._names)


def cut_page(parts: Iterable[str], page: int) -> str:
    """Return one page, reading no further than needed."""
    skip, text = (page - 1) * PAGE, ""
    for part in parts:
        text, skip = text + part[skip:], max(0, skip - len(part))
        if len(text) > PAGE:
            return f"{text[:PAGE]}\n[Continued on page {page + 1}.]"
    return text or ("Nothing found." if page == 1 else "There is no such page.")


def _describe_bug(error: Exception) -> str:
    """Name only the type: the text may quote the bundle."""
    return f"This is a bug in pcmklog ({type(error).__name__}); please report it."
