"""An entry of the catalogue of causes, whether the package or a user wrote it."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple


class CauseEntry(NamedTuple):
    """A cause, or a step of advice.  `incidents/catalogue/` and its tables describe the keys."""

    # The wording.
    text: str = ""
    because: str = ""
    sentence: str = ""
    mechanism: str = ""
    explanation: str = ""
    event: str = ""
    cause: str = ""
    fact: str = ""
    brief: str = ""
    so: str = ""
    order: str = ""
    if_: Mapping[str, str] = {}
    else_: Mapping[str, str] = {}
    case: Mapping[str, Mapping[str, str]] = {}
    in_headline: bool = False
    is_link: bool = False
    is_circumstance: bool = False

    # The advice.
    step: str = ""
    test: str = ""
    look: str = ""
    opening: str = ""
    prevent: str = ""
    instead_of: Sequence[str] = ()
    needs_no_step: bool = False
    restores: bool = True
    is_check: bool = False
    keeps_advice: bool = False

    # How the cause is recognised.
    pattern: str = ""
    sample: str = ""
    unless: str = ""
    check: str = ""
    of_failed: bool = False
    in_file: bool = False

    # Which failures the cause explains.
    reasons: Sequence[str] = ()
    unless_reasons: Sequence[str] = ()
    error: str = ""
    unless_error: str = ""
    harms: Sequence[str] = ()
    leads_to: Sequence[str] = ()
    within_s: float | None = None

    # How a change on a host acts.
    edited: str = ""
    parts: Sequence[str] = ()
    hits: Sequence[str] = ()
    breaks: Sequence[str] = ()
    allows: Sequence[str] = ()
    gives: Sequence[str] = ()
    delay_s: int | None = None
    below: bool = False
    needs_error: bool = False
    is_sudden: bool = False
    is_text: bool = False
    is_shared: bool = False
    gives_way: bool = False
    may_repair: bool = False

    # The entries from which this entry takes keys.
    extends: str = ""
    like: str = ""
