"""Join the page's JavaScript modules into one script: a page that is a single file cannot import any.

The modules use two forms only: `import { a, b } from "./name.js";` and `export` before a declaration.
"""

import re
from functools import cache
from importlib.resources import files

IMPORT = re.compile(r'\nimport (\{[\w,\s]+\}) from "\./([\w-]+\.js)";')
EXPORT = re.compile(r"\nexport ((?:async )?(?:function|const|class) (\w+))")


@cache
def read_asset(name: str) -> str:
    """Read a file of `assets/`."""
    return (files("pcmklog.report.html") / "assets" / name).read_text("utf-8")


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
