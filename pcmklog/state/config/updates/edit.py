"""One edit of the CIB, whichever source shows it."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line

Element = tuple[str, Mapping[str, str]]

SEGMENT = compile_lazily(r"/([\w-]+)(?:\[@(?:id|uname)='([^']*)'\])?")
"""One step of a path: the tag, and the id if it has one."""


@dataclass(frozen=True)
class Edit:
    """What was done to one element: added, set, unset or removed; `inside` are the elements that came or went with it.

    The `values` of an `unset` are the attributes that went, each empty.  `old` has the attributes of the element before
    the edit as far as they are known; if `id` is among them, it had no others.  `proof` is the line with the
    element itself, and `old_proof` is the line from which its old attributes are known.
    """

    how: str
    path: str
    values: Mapping[str, str] = field(default_factory=dict)
    inside: list[Edit] = field(default_factory=list)
    old: Mapping[str, str] | None = None
    line: int | None = field(default=None, compare=False, repr=False)  # in the log, which differs from node to node
    proof: Line | None = field(default=None, compare=False, repr=False)
    old_proof: Line | None = field(default=None, compare=False, repr=False)

    @cached_property
    def steps(self) -> list[tuple[str, str]]:
        """The tag and the id of each element on the path, the edited one last."""
        return SEGMENT.findall(self.path) or [("cib", "")]

    @property
    def tag(self) -> str:
        """The tag of the element."""
        return self.steps[-1][0]

    @property
    def id(self) -> str:
        """The id of the element; empty if it has none."""
        return self.steps[-1][1]


def list_ids(edit: Edit) -> list[str]:
    """Return the ids of the elements that an edit added or set."""
    return [one.id for one in (edit, *edit.inside) if one.id] if edit.how in ("added", "set") else []


def format_step(tag: str, attributes: Mapping[str, str]) -> str:
    """Return an element as one step of a path."""
    return f"/{tag}[@id='{attributes['id']}']" if attributes.get("id") else f"/{tag}"
