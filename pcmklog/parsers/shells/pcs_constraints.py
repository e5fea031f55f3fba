"""Read the constraints of pcs.  Source: pcs/constraint.py, cli/constraint*/, cli/constraint/output/.

Up to 0.11.5:                                              Later:
    Resource: web                                          Started resource 'web' avoids node 'n1' with score INFINITY
      Disabled on: n1 (score:-INFINITY) (role: Started)    promote resource 'db' then start resource 'web'
    promote db then start web (kind:Mandatory)               kind=Mandatory
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Document, Element
from pcmklog.parsers.shells.paste import Line, UnreadableError, read_pairs, split_words
from pcmklog.parsers.shells.pcs_lines import split_id
from pcmklog.parsers.shells.pcs_rules import RULE_LABELS, RuleReader

_ACTION = r"(?:(start|stop|promote|demote) )?"
_NAME = r"(?!(?:start|stop|promote|demote)(?: \(|$))([\w.:-]++)"
# For each kind of constraint: its sentences, and the attributes that their groups stand for.
SENTENCES = {
    "rsc_colocation": (
        (compile_lazily(r"(?:(\w+) )?resource '([^']+)' with (?:(\w+) )?resource '([^']+)'$"),
         ("rsc-role", "rsc", "with-rsc-role", "with-rsc")),
        (compile_lazily(rf"{_NAME} with {_NAME}(?= \(|$)"), ("rsc", "with-rsc")),
    ),
    "rsc_order": (
        (compile_lazily(rf"{_ACTION}resource '([^']+)' then {_ACTION}resource '([^']+)'$"),
         ("first-action", "first", "then-action", "then")),
        (compile_lazily(rf"{_ACTION}{_NAME} then {_ACTION}{_NAME}(?= \(|$)"),
         ("first-action", "first", "then-action", "then")),
    ),
    "rsc_ticket": (
        (compile_lazily(r"(?:(\w+) )?resource '([^']+)' depends on ticket '([^']+)'$"), ("rsc-role", "rsc", "ticket")),
        (compile_lazily(rf"(?:([A-Z]\w+) )?{_NAME}(?= (?:[\w-]++=\S++ )*?ticket=)"), ("rsc-role", "rsc")),
    ),
}  # fmt: skip
LOCATION = compile_lazily(
    r"(?:(\w+) )?resource( pattern)? '(.+?)'(?: (prefers|avoids) node '([^']+)' with score \+?(\w+))?"
)
GROUPED_NODE = compile_lazily(r"node '([^']+)' with score \+?(\w+)")
REMARK = compile_lazily(r" *+(?:\(([^()]*+)\)|([^\s()]++))")
REFERENCE = compile_lazily(r"[\w.-]+")
SCORE = compile_lazily(r"[-+]?(?:\d+|INFINITY)")
SIGNS = {"Enabled": "", "Enabled on": "", "Prefers": "", "Disabled": "-", "Disabled on": "-", "Avoids": "-"}


class ConstraintReader:
    """Reads the lines below one heading, such as `Location Constraints:`."""

    def __init__(self, document: Document, tag: str, listed_sets: list[Element]) -> None:
        self.document, self.tag, self.listed_sets = document, tag, listed_sets
        self.subject: dict[str, str] = {}  # the resource or pattern whose location constraints are being listed
        self.sign = ""
        self.constraint: Element | None = None
        self.target: Element | None = None  # the constraint or set to which a line of pairs belongs
        self.rules: RuleReader | None = None

    def read(self, label: str, rest: str, line: Line) -> None:
        """Read a line; raise UnreadableError if it is none of a constraint."""
        if label in RULE_LABELS and self.rules:
            self.rules.read(label, rest, line)
        elif label == "Set Constraint" and " " not in rest:
            self._add(line, {"id": rest or None})
        elif label == "Resource Set" and self.constraint and " " not in rest:
            self.target = self.constraint.add("resource_set", line.number, {"id": rest or None})
        elif label == "Resources" and self.target and self.target.tag == "resource_set":
            for name in rest.split(","):
                self.target.add("resource_ref", line.number, {"id": name.strip(" '")})
            self.listed_sets += [self.target] if self.tag in ("rsc_order", "rsc_colocation") else []
        elif label == "Lifetime" and self.constraint:
            self.rules = RuleReader(self.constraint.add("lifetime", line.number))
        elif label in ("Rules", "Resource Sets") and not rest:
            return
        elif label and self.tag == "rsc_location":
            self._read_grouped_location(label, rest, line)
        elif label:
            raise UnreadableError
        else:
            self._read_sentence(*split_id(rest), line)

    def _add(self, line: Line, attributes: dict[str, str | None]) -> Element:
        element = self.document.add("constraints", Element(self.tag, line.number).update(attributes))
        self.constraint, self.target, self.rules = element, element, RuleReader(element)
        return element

    def _read_grouped_location(self, label: str, rest: str, line: Line) -> None:
        text, cib_id = split_id(rest)
        name, _, remarks = text.partition(" ")
        if label == "Resource pattern" or (label == "Resource" and not remarks):
            self.subject = {"rsc" if label == "Resource" else "rsc-pattern": rest} if rest else {}
            self.constraint = self.target = self.rules = None
        elif not self.subject:
            raise UnreadableError
        elif label in SIGNS and not rest:
            self.sign = SIGNS[label]
        elif label in SIGNS or (label == "Node" and remarks):
            score = SIGNS.get(label, self.sign) + "INFINITY"  # which early releases leave out
            self._add(line, {"id": cib_id, **self.subject, "node": name, "score": score, **_read_remarks(remarks)})
        elif label == "Constraint":
            self._add(line, {"id": name or None, **self.subject, **_read_remarks(remarks)})
        else:
            raise UnreadableError

    def _read_sentence(self, text: str, cib_id: str | None, line: Line) -> None:
        if text.partition(" ")[0].count("=") and self.target and not cib_id:
            self.target.update(read_pairs(split_words(text, line.number)))
            return
        self.constraint = self.target = self.rules = None
        for sentence, names in SENTENCES.get(self.tag, ()):
            if found := sentence.match(text):
                sides = dict(zip(names, found.groups(), strict=True))
                options = _read_remarks(text[found.end() :])
                is_short = self.tag == "rsc_colocation" and "'" not in text  # early releases leave out INFINITY
                self._add(line, {"id": cib_id, **sides, "score": "INFINITY" if is_short else None, **options})
                return
        if text.startswith("set "):
            self._read_sets(line)
        elif self.tag == "rsc_location" and (found := LOCATION.fullmatch(text)):
            score = found[6] and ("-" if found[4] == "avoids" else "") + found[6]
            subject = {"rsc-pattern" if found[2] else "rsc": found[3]}
            self._add(line, {"id": cib_id, **subject, "role": found[1], "node": found[5], "score": score})
        elif self.subject and (found := GROUPED_NODE.fullmatch(text)):
            self._add(line, {"id": cib_id, **self.subject, "node": found[1], "score": self.sign + found[2]})
        else:
            raise UnreadableError

    def _read_sets(self, line: Line) -> None:
        """Read `set a b sequential=false (id:s1) set c (id:s2) setoptions score=INFINITY (id:c1)`."""
        target = constraint = Element(self.tag, line.number)
        for word in line.text.replace("(id: ", "(id:").split():
            name, equals, value = word.partition("=")
            if word == "set":
                target = constraint.add("resource_set", line.number)
            elif word == "setoptions":
                target = constraint
            elif word.startswith("(id:"):
                (constraint if target.id else target).update({"id": word[4:-1] or None})
            elif equals:
                target.update({name: value})
            elif target is constraint or not REFERENCE.fullmatch(word):
                raise UnreadableError
            else:
                target.add("resource_ref", line.number, {"id": word})
        self._add(line, {**constraint.attributes}).children += constraint.children


def loosen_sorted_sets(document: Document, sets: list[Element]) -> None:
    """Mark resource sets as not sequential if pcs may have sorted their members by name.

    Releases from 0.11.6 do so, up to 0.11.11 and 0.12.2.  One set that is not sorted shows that the order was kept.
    """
    members = [[ref.id for ref in each.children] for each in sets]
    if any(names != sorted(names) for names in members):
        return
    for each in sets:
        if len(each.children) > 1 and each.attributes.get("sequential") not in ("0", "false"):
            each.update({"sequential": "false"})
            document.mark_unread(each.children[0].line, "constraints")


def _read_remarks(text: str) -> dict[str, str]:
    """Return the attributes for `(score:100) (role: Started) (non-symmetrical) (Options: a=b) c=d`."""
    options: dict[str, str] = {}
    place = 0
    while place < len(text):
        if not (found := REMARK.match(text, place)):
            raise UnreadableError
        place, remark = found.end(), (found[1] or found[2] or "").removeprefix("Options:")
        name, colon, value = remark.partition(":")
        if remark == "non-symmetrical":
            options["symmetrical"] = "false"
        elif remark in ("Mandatory", "Optional", "Serialize"):
            options["kind"] = remark
        elif SCORE.fullmatch(remark):
            options["score"] = remark
        elif colon and "=" not in name:
            options |= {name: value.strip()} if value.strip() else {}
        else:
            options |= read_pairs(split_words(remark, 0))
    return options
