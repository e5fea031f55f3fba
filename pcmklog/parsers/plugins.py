"""Load format modules that were dropped into this folder.

Such a module is a header format as in `logs`, or has `NAME` and one of these:

    wants(head), rewrite(blocks), ORDER, BINARY    unwraps; optional are `told(head, when)`, which gives the note, and
                                                   `DATED = True`, with which `rewrite` gets the keyword `when`
    tidy(block), MARKS                             cleans

`transform.py` describes what these stages may do.
"""

import importlib
import pkgutil
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from types import ModuleType
from typing import NamedTuple

from pcmklog.parsers.transform import Context, Stage, Transform, make_cleaner

OWN_MODULES = frozenset(
    {
        "_parts", "chain", "explained", "headers", "lead", "long_messages", "named_fields", "plugins", "prechecks",
        "records", "registry", "resource_names", "sampling", "secret_names", "setting_names", "sorting", "transform",
        "trouble_words", "user_patterns",
    }
)  # fmt: skip
CLEANER_ORDER = 100  # after those of the package


class Plugins(NamedTuple):
    """The header formats and transforms that the user's format modules provide."""

    formats: tuple[ModuleType, ...]
    transforms: tuple[Transform, ...]


@cache
def load_plugins() -> Plugins:
    """Import the modules of this folder that are not the package's own."""
    found = pkgutil.iter_modules([str(Path(__file__).parent)])
    names = sorted(module.name for module in found if not module.ispkg and module.name not in OWN_MODULES)
    modules = [importlib.import_module(f"{__package__}.{name}") for name in names]
    return Plugins(
        tuple(module for module in modules if "HEADER" in vars(module)),
        tuple(transform for module in modules for transform in _adapt_module(module)),
    )


def _adapt_module(module: ModuleType) -> Iterator[Transform]:
    """Yield the transforms that a module defines."""
    names = vars(module)

    def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
        yield from module.rewrite(blocks, when=context.when) if names.get("DATED") else module.rewrite(blocks)

    def describe(head: bytes, context: Context) -> str:
        return module.told(head, context.when) if "told" in names else ""

    if "rewrite" in names:
        yield Transform(module.NAME, Stage.UNWRAP, module.ORDER, module.wants, apply, describe, module.BINARY)
    if "tidy" in names:
        yield make_cleaner(module.NAME, CLEANER_ORDER, tuple(module.MARKS), module.tidy)
