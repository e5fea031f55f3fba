"""The kinds of TOML files that users write, and the keys that each kind may have (its *form*).

pcmklog warns of an unknown key in a user's file, and uses the file without that key.  In a table with `StrictKeys`, an
unknown key is an error instead.  The package's own files of these kinds have the same forms, which a test checks.
A run without users' files does not import this module.
"""

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from pcmklog.common.table_keys import KEY_IS_IGNORED, UnknownKey, refuse_unknown_keys, warn_once
from pcmklog.model import PcmklogError


class Form:
    """The keys of a table, or of each table in an array.

    `known` is None if the form accepts every key.  `inner` has the forms of the tables under particular keys, and
    `other` is the form of the tables under all other keys.
    """

    known: frozenset[str] | None = None
    other: Form | None = None
    inner: Mapping[str, Form]

    def find_inner(self, key: str) -> Form | None:
        """Return the form of the table under a key."""
        return self.inner.get(key, self.other)


class Keys(Form):
    """A table with fixed keys: those of `plain`, as a list or separated by spaces, and those of the inner tables."""

    known: frozenset[str]

    def __init__(self, plain: str | list[str] = "", /, **inner: Form) -> None:
        keys = plain.split() if isinstance(plain, str) else plain
        self.known, self.inner = frozenset((*keys, *inner)), inner


class StrictKeys(Keys):
    """A table in which an unknown key is an error, because ignoring a misspelt condition would cause false findings."""


class Names(Form):
    """A table whose keys are data, such as the names of entries.  `each` is the form of an entry that is a table."""

    def __init__(self, each: Form | None = None, /, **inner: Form) -> None:
        self.other, self.inner = each, inner


WORDS = Names()
"""A map of words to texts, numbers or lists."""

MESSAGES = Keys(
    "emitter", message=Keys("kind template also emitter level versions sample detail from function anywhere")
)

_LINE = (
    "kinds text emitter level title subject priority scope severity why advice extra variant operation daemon "
    "node_field witness peer_only transient min_burst superseded_by fallback says_why"
)
_NEIGHBOUR = StrictKeys("kinds on within", details=WORDS)
RULE_TABLE = Keys(
    "code",
    rule=Keys("name severity summary what why advice reads"),
    impact=Keys("text rank without_node at_end blocks_recovery merges_nodes"),
    event=StrictKeys(
        "kinds title with_routine fold_within severity variant extra says_why",
        details=WORDS,
        preceded_by=_NEIGHBOUR,
        followed_by=_NEIGHBOUR,
        unless_preceded_by=_NEIGHBOUR,
        unless_followed_by=_NEIGHBOUR,
    ),
    line=Keys(_LINE, variant_by_text=WORDS, ignore_near=WORDS, info_near=WORDS),
    status=Keys("subject state title severity why advice variant name_is unnamed without_logs superseded_by"),
    variant=Names(Keys("why advice")),
    stack=Keys(**dict.fromkeys(("heartbeat", "proxmox", "rgmanager"), Keys("why advice"))),
    chart=Keys("row label lasts is_reset variant"),
    statement=Keys("variant role kinds text because"),
    lesson=Keys(
        "variant prevent repair impact risk phrase silent in_cause blind "
        "event cause because mechanism explanation possible proof also daemon operation source",
        needs=Keys("pacemaker corosync stack init"),
    ),
)

_CONDITION = Keys("text program agent setting value")
KNOWN_PROBLEM = Keys(
    problem=Keys("kind title what remedy check command on sources packages rank is_stated refuted_by"),
    releases=Keys("product since fixed only_if_known agent"),
    symptom=Keys("text program harmless_if"),
    requires=_CONDITION,
    confirm=_CONDITION,
    rule_out=_CONDITION,
    samples=Keys("match no_match"),
)

USER_CAUSES = Keys(
    cause=Names(Keys("text because step test prevent check sample pattern error reasons harms of_failed"))
)

REASON_KEYS = "name pattern unless means parameter cause fix prevent is_likely sample also"


def make_service_form(reason: Form) -> Keys:
    """Return the form of a service file.  Built-in files may have more keys in a `reason` than users' files."""
    return Keys(
        "usual_accounts "
        "agents names tools units configuration login_rules folders logs attributes optional service provider binary "
        "test parameter monitor_harm full_disk source is_infrastructure is_in_kernel needs_monitor provides log_path "
        "default_data without_effect",
        account=Keys("parameter default"),
        settings=Keys("file folder"),
        measures=Keys("parameter default"),
        fencing=Keys("kind does"),
        wordings=Keys(
            "added found_at_stop last_work log_header no_device no_type not_activated not_released io_failed"
            " ready stopping"
        ),
        replication=Keys(
            "ports by_hand caveat reporter stops_to_demote "
            "check roles backup former_primary last_primary promote adopt",
            sign=Keys("shows lines attribute value"),
        ),
        ports=WORDS,
        standby=WORDS,
        arguments=WORDS,
        reason=reason,
    )


class UserFile(NamedTuple):
    """A kind of file in a user's directory of rules.  A file of that kind has at least one of the keys in `markers`."""

    title: str
    form: Keys
    markers: tuple[str, ...]


MESSAGE_FILE = UserFile("The message file", MESSAGES, ("message",))
PROBLEM_FILE = UserFile("The known problem", KNOWN_PROBLEM, ("problem",))
SERVICE_FILE = UserFile("The service file", make_service_form(Keys(REASON_KEYS)), ("agents", "units", "names"))
TABLE_FILE = UserFile("The rule table", RULE_TABLE, ("code", "rule", "event", "line", "status", "impact"))
CAUSE_FILE = UserFile("The file of causes", USER_CAUSES, ("cause",))


def classify_user_file(data: Mapping[str, object]) -> UserFile | None:
    """Return the kind of a user's file; if it has the markers of several kinds, the one that knows most of its keys."""
    kinds = (MESSAGE_FILE, PROBLEM_FILE, SERVICE_FILE, TABLE_FILE, CAUSE_FILE)
    marked = [kind for kind in kinds if data.keys() & kind.markers]
    return max(marked, key=lambda kind: len(data.keys() & kind.form.known), default=None)


def read_user_file(
    form: Form, data: Mapping[str, Any], file: str, check: Callable[[dict[str, Any]], object]
) -> dict[str, Any] | None:
    """Return a user's parsed file without its unknown keys, and warn of each.

    A misspelled key may be a required one.  If `check` therefore raises PcmklogError for the rest of the file, the
    result is None, so that the analysis goes on without the file.
    """
    found: list[UnknownKey] = []
    known: dict[str, Any] = select_known(form, data, file, (), found.append)
    for unknown in found:
        warn_once(f"{unknown.describe()} {KEY_IS_IGNORED}")
    if found:
        try:
            check(known)
        except PcmklogError as error:
            warn_once(f"{file} is incomplete or wrong, so pcmklog ignores the whole file ({str(error).rstrip('.')}).")
            return None
    return known


def select_known(
    form: Form | None, value: Any, file: str, path: tuple[str | int, ...], report: Callable[[UnknownKey], None]
) -> Any:
    """Return a value without the keys that its form does not know, and report those keys.

    Raise PcmklogError for an unknown key in a table with `StrictKeys`.
    """
    if form is None:
        return value
    if isinstance(value, list):
        return [select_known(form, item, file, (*path, number), report) for number, item in enumerate(value, 1)]
    if not isinstance(value, dict):
        return value
    if isinstance(form, StrictKeys):
        refuse_unknown_keys(value, form.known, _name_entry(file, path))
    selected = {}
    for key, inner in value.items():
        if form.known is None or key in form.known:
            selected[key] = select_known(form.find_inner(key), inner, file, (*path, key), report)
        else:
            report(UnknownKey(_name_entry(file, path), key, form.known))
    return selected


def _name_entry(file: str, path: tuple[str | int, ...]) -> str:
    """Return where a table is: `x.toml, [hazard.dlm]`, or `x.toml, [[step]] 2, [startup]`."""
    parts = [file]
    keys: list[str] = []
    for step in path:
        if isinstance(step, str):
            keys.append(step)
        elif keys:
            parts.append(f"[[{'.'.join(keys)}]] {step}")
            keys = []
    if keys:
        parts.append(f"[{'.'.join(keys)}]")
    return ", ".join(parts)
