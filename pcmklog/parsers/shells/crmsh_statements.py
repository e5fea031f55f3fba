"""Group the lines of a crmsh listing into statements, also where backslashes or indentation were lost."""

from dataclasses import dataclass

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.crmsh_constraints import SET_MARK
from pcmklog.parsers.shells.crmsh_rules import COMPARISONS, TESTS
from pcmklog.parsers.shells.paste import Line, join_open_quotes

HEAD = compile_lazily(
    r"""(?x)(?:primitive|rsc_template)\ +[\w.:-]++\ ++(?!\\)\S
      | (?:group|clone|ms|master|tag|location|colocation|collocation|order|rsc_ticket)\ +[\w.-]++:?(?:\s|$)
      | bundle\ +[\w.-]++\s*+(?:$|\\|docker|podman|rkt)
      | node\ +(?:\$id=|(?:[\w.-]++:\ +)?[\w.:-]++\s*+(?:$|\\|attributes|utilization|description=))
      | (?:property|rsc_defaults|op_defaults)(?:\s*+$|\ +(?:\\|\$id|[\w.-]++[:=]))
      | fencing_topology\b | xml\ +<
      | (?:alert|role|user|acl_target|acl_group)\ +\S++\s*+(?:$|\\|["/]|read|write|deny|role:|description=|\S++$)"""
)
CLAUSE = compile_lazily(
    r"""(?x)(?:params|meta|utilization|attributes|operations|op_params|op_meta|docker|podman|rkt|network|storage
        |port-mapping|storage-mapping|op\ +[\w-]+)(?:\s*+$|\ +(?:[^\s=]++=|[$@]|rule\ |\S+:\ ))
      | op\ +[\w-]+$ | rule\ +(?:\$|\S+:|\#|date\ |(?:not_)?defined\ |\S+\ +(?:\w+:)?(?:eq|ne|[lg]te?)\ )
      | [\w.$:@\#-]++=\S"""
)
SKIPPED_CLAUSE = compile_lazily(r"(?:to|select|read|write|deny) ")  # of alerts and ACLs
MESSAGE = compile_lazily(r"#|(?:INFO|WARNING|ERROR): ")  # comments in the CIB, and what crmsh says beside the listing
RESOURCE = compile_lazily(r"(?:primitive|rsc_template|group|clone|ms|master|bundle|tag) +([\w.:-]+)")
SYNTAX = compile_lazily(r"[=@<]| [(\[] |\w:\S|(?:inf|INFINITY|\d|[Mm]andatory|Optional|Serialize|advisory): ")
RESOURCES = ("primitive", "rsc_template", "group", "clone", "ms", "master", "bundle", "xml")
SKIPPED = ("alert", "role", "user", "acl_target", "acl_group")
OWN_CLAUSES = {"bundle": ("primitive ",), "fencing_topology": ("pattern:", "attr:")}
OPERATORS = frozenset((*COMPARISONS, *TESTS))


@dataclass(slots=True)
class Statement:
    """The lines of a statement without their backslashes; `keyword` is empty for a line that belongs to none."""

    keyword: str
    lines: list[Line]
    is_open: bool = False  # its last line ends with a backslash

    @property
    def is_plain_words(self) -> bool:
        """Whether it could be a sentence: one line without a pair, a score or the class of an agent."""
        return len(self.lines) == 1 and not self.is_open and not SYNTAX.search(self.lines[0].text)


def split_statements(lines: list[Line]) -> list[Statement]:
    """Return the statements, prompts and other lines, in order."""
    names = {found[1] for line in lines if (found := RESOURCE.match(line.text))}
    statements = [Statement("", [])]
    for line in join_open_quotes(lines, HEAD.match):
        last, is_open = statements[-1], line.text.endswith("\\")
        bare = line._replace(text=line.text.removesuffix("\\").rstrip())
        if line.command is not None or line.is_omission:
            statements.append(Statement("", [line]))
        elif HEAD.match(line.text):
            statements.append(Statement(line.text.split()[0], [bare], is_open))
        elif last.keyword and (not bare.text or last.is_open or _continues(last, line, names)):
            last.lines += [bare] if bare.text else []
            last.is_open = is_open
        elif not MESSAGE.match(line.text):
            statements.append(Statement("", [line]))
    statements.append(Statement("", []))
    for before, statement, after in zip(statements, statements[1:], statements[2:], strict=False):
        if statement.keyword and statement.is_plain_words and _is_prose(before, statement, after, names):
            statement.keyword = ""
    return statements[1:-1]


def _is_prose(before: Statement, statement: Statement, after: Statement, names: set[str]) -> bool:
    """Return whether plain words such as `group web does not start` stand where no such statement would."""
    keyword, *words = statement.lines[0].text.split()
    if before.lines and "show" in (before.lines[0].command or ""):
        return False
    if keyword == "node":
        return not before.keyword and not after.keyword
    if keyword in ("primitive", "rsc_template", "bundle"):
        return before.keyword not in ("node", *RESOURCES) and after.keyword not in RESOURCES
    if keyword in (*SKIPPED, "fencing_topology", "property", "rsc_defaults", "op_defaults"):
        return not before.keyword
    named = (word.strip("()[]") for word in words[1:] if not word.endswith(":"))
    is_listed = len(words) > 1 and all(not name or name in names or name == SET_MARK for name in named)
    return not is_listed and not (keyword in RESOURCES and before.keyword in RESOURCES)


def _continues(statement: Statement, line: Line, names: set[str]) -> bool:
    """Return whether a line belongs to the statement before it, although that did not end with a backslash."""
    words, before = line.text.split(), statement.lines[-1].text.rsplit(maxsplit=1)[-1]
    if CLAUSE.match(line.text) or (words[-1] == "\\" and not line.text.startswith("# ")):
        return True
    if statement.keyword == "xml":
        return line.text.startswith("<") or line.text.endswith(">")
    if statement.keyword in SKIPPED:
        return len(words) == 1 or SKIPPED_CLAUSE.match(line.text) is not None
    if line.text.startswith(OWN_CLAUSES.get(statement.keyword, ())):
        return True
    if statement.keyword == "location":
        operators = OPERATORS.intersection(word.rpartition(":")[2] for word in (before, *words[:3]))
        if operators or before.endswith(":") or before in ("and", "or") or (len(words) == 2 and words[0][-1] == ":"):
            return True
    named = [word.strip("()[]{}").partition(":")[0].partition(",")[0] for word in words if "=" not in word]
    if words[0].endswith(":") and len(named) > 1:
        named = named[1:]  # a score or a target
    return statement.keyword not in ("primitive", "node") and all(not name or name in names for name in named)
