"""Join the page's JavaScript modules into one script: a page that is a single file cannot import any.

The modules use two forms only: `import { a, b } from "./name.js";` and `export` before a declaration.
"""

from functools import cache
from importlib.resources import files

from markupsafe import Markup

from pcmklog.common.lazy_regex import compile_lazily

IMPORT = compile_lazily(r'\nimport (\{[\w,\s]+\}) from "\./([\w-]+\.js)";')
EXPORT = compile_lazily(r"\nexport ((?:async )?(?:function|const|class) (\w+))")
STYLES = (
    "tokens.css",
    "report.css",
    "components.css",
    "topbar.css",
    "sections.css",
    "sequences.css",
    "timeline.css",
    "log.css",
    "incidents.css",
    "postmortem.css",
    "incident-list.css",
    "span.css",
    "notes.css",
    "events.css",
    "menus.css",
    "durations.css",
    "pane.css",
    "story.css",
    "chart.css",
)


@cache
def read_asset(name: str) -> str:
    """Read a file of `assets/`."""
    return (files("pcmklog.report.html") / "assets" / name).read_text("utf-8")


def read_styles() -> Markup:
    """Return all style sheets as one."""
    return Markup("".join(map(read_asset, STYLES)))  # noqa: S704 - our own files


@cache
def link_modules(entry: str) -> str:
    """Return a module behind all that it imports, each in a scope of its own."""
    linked: dict[str, str] = {}

    def link(name: str) -> None:
        source = read_asset(name)
        for _, needed in IMPORT.findall(source):
            if needed not in linked:
                link(needed)
        exported = ", ".join(found[2] for found in EXPORT.finditer(source))
        body = EXPORT.sub(r"\n\1", IMPORT.sub(r'\nconst \1 = modules["\2"];', source))
        linked[name] = f'modules["{name}"] = (() => {{\n{body}return {{ {exported} }};\n}})();\n'

    link(entry)
    return f'"use strict";\n{{\nconst modules = {{}};\n{"".join(linked.values())}}}\n'
