"""python -m tools.precompile FILE: parse the tables and messages, and compile the templates, for a wheel.

The first run after installing then has none of that to do.  Only the libraries of `build-system.requires` are there.
"""

import sys
from collections.abc import Iterator
from pathlib import Path

from pcmklog.common import packaged
from pcmklog.ingest.catalog import Catalog
from pcmklog.parsers.software.facts import list_software
from pcmklog.report.html.environment import TemplateCache, make_environment, name_template

PACKAGE = Path(packaged.__file__).parents[1]
READ_TOGETHER = (PACKAGE / "parsers/messages", PACKAGE / "rules/known/problems")


def compile_templates() -> Iterator[tuple[str, bytes]]:
    """Yield the name and the bytecode of each template of the page, without the path of the build."""
    environment = make_environment()
    assert environment.loader is not None
    for name in environment.list_templates(extensions=["j2"]):
        source, file, _ = environment.loader.get_source(environment, name)
        bucket = TemplateCache().get_bucket(environment, name, file, source)
        bucket.code = environment.compile(source, name, name)
        yield name_template(bucket), bucket.bytecode_to_string()


def precompile(target: Path) -> None:
    """Write the file that the wheel takes; the loaders must not have run in this process."""
    with packaged.record_precompiled(target) as values:
        for file in PACKAGE.rglob("*.toml"):
            if not any(map(file.is_relative_to, READ_TOGETHER)):
                packaged.read_table(file)
        packaged.read_folder("pcmklog.rules.known", "problems")
        list_software()
        _ = Catalog.load().index
        values.update(compile_templates())


if __name__ == "__main__":
    precompile(Path(sys.argv[1]))
