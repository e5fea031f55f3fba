"""The process that analyses and answers.  It has none of the server's threads, so it can fork workers."""

import os
from collections.abc import Iterable
from contextlib import suppress
from multiprocessing.connection import Connection
from pathlib import Path

from pcmklog import pipeline
from pcmklog.cli.serve.tools import Tools
from pcmklog.model import PcmklogError
from pcmklog.query.options import Options
from pcmklog.report.privacy import standins
from pcmklog.words import shown_in

PAGE = 20_000


def answer_calls(pipe: Connection, other: Connection, paths: list[Path], options: Options, names: Path | None) -> None:
    """Analyse, then send whether each call succeeded, and its text."""
    other.close()
    os.dup2(2, 1)
    try:
        done = pipeline.explain(pipeline.examine(paths, **options))
    except PcmklogError as error:
        raise SystemExit(str(error)) from None
    tools = None
    with suppress(EOFError, BrokenPipeError, KeyboardInterrupt), shown_in(done.store.zone):
        while True:
            name, page, arguments = pipe.recv()
            try:
                with standins.lock_map(names):
                    ours = options.get("redact")
                    if names and ours and (saved := standins.load(names)).known != ours.known:
                        options["redact"] = ours = saved
                        tools = None
                    tools = tools or Tools(done, options)
                    text = cut_page(getattr(tools, name)(**arguments), page)
                    if names and ours:
                        ours.save(names)
                pipe.send((True, text))
            except PcmklogError:
                pipe.send((False, "There is no answer; use names, files and times as summary and show give them."))


def cut_page(parts: Iterable[str], page: int) -> str:
    """Return one page, reading no further than needed."""
    skip, text = (page - 1) * PAGE, ""
    for part in parts:
        text, skip = text + part[skip:], max(0, skip - len(part))
        if len(text) > PAGE:
            return f"{text[:PAGE]}\n[Continued on page {page + 1}.]"
    return text or "Nothing found."
