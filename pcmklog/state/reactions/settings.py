"""Look up the value of an option, with the default of that release: in a CIB, or in the files of Corosync and sbd."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from pcmklog.model import Line
from pcmklog.parsers.cib.expressions import Context, read_nvpairs
from pcmklog.parsers.cib.model import Cib, Value, Values
from pcmklog.parsers.cib.resources import read_operation_defaults
from pcmklog.parsers.options import Scope, get_option, load_options
from pcmklog.state.reactions.model import Constraint, OptionValue
from pcmklog.words import version_key

if TYPE_CHECKING:
    from pcmklog.store import Row

CONSTRAINTS: Mapping[str, Scope] = {
    "rsc_location": "location", "rsc_colocation": "colocation", "rsc_order": "order", "rsc_ticket": "ticket",
}  # fmt: skip
INNER_SCOPES: Mapping[str, Scope] = {"resource_set": "set", "rule": "location"}
PARTIES = frozenset({"id", "rsc", "with-rsc", "first", "then", "node", "ticket"})
"""Attributes of a constraint that say what it is about."""
PLAIN_SCORES = ("INFINITY", "+INFINITY", "-INFINITY")
COMPUTED = frozenset({"then-action", "influence"})
"""Options of constraints whose default follows from something else."""


class CibSettings:
    """The settings of one CIB, which is the file `source` of a bundle."""

    def __init__(self, cib: Cib, source: int | None = None) -> None:
        self.cib, self.source = cib, source
        self.release = version_key(cib.properties.text("dc-version"))

    def read_property(self, name: str) -> OptionValue:
        """Return a cluster property."""
        return self._read("cluster", name, self.cib.properties, "")._replace(owner="")

    def read_attribute(self, node: str, name: str) -> OptionValue:
        """Return a special attribute of a node."""
        return self._read("node", name, self.cib.nodes[node].attributes, node)._replace(owner=node)

    def read_meta(self, resource: str, name: str, scope: Scope = "resource") -> OptionValue | None:
        """Return a meta attribute of a resource, or of the group or clone that it is in; None if there is none."""
        own = self.cib.resources.get(resource)
        around = self.cib.ancestors(own) if own else ()
        if (owner := next((each for each in around if scope in ("resource", each.kind)), None)) is None:
            return None
        found = self._read(scope, name, owner.meta, owner.id)
        if name == "resource-stickiness" and owner.is_cloned:
            return found._replace(default="1", value=found.value if found.is_set else "1")
        return found

    def read_parameter(self, resource: str, name: str, scope: Scope) -> OptionValue | None:
        """Return a parameter of a fence device or a remote connection; None if the resource is no such thing."""
        own = self.cib.resources.get(resource)
        if own is None or not (own.is_fence_device if scope == "device" else own.is_connection):
            return None
        return self._read(scope, name, own.parameters, resource)._replace(owner=resource)

    def read_operation(self, resource: str, task: str, name: str, interval_ms: int | None = None) -> OptionValue | None:
        """Return an option of an operation; without `interval_ms`, of the first one of that name that is enabled."""
        if (own := self.cib.resources.get(resource)) is None or not task:
            return None
        fitting = (op for op in own.operations if op.name == task and interval_ms in (None, op.interval_ms))
        operation = max(fitting, key=lambda op: (op.enabled, op.interval_ms > 0), default=None)
        context = Context(self.cib.now, resource=own, operation=(task, operation.interval_ms if operation else 0))
        values = read_operation_defaults(self.cib, context)
        if element := self.cib.elements.get(operation.id) if operation else None:
            blocks = (*element.find_all("meta_attributes"), *element.find_all("instance_attributes"))
            values |= read_nvpairs(self.cib, blocks, resource, context)
            values |= {key: Value(text, element.id, element.line, resource) for key, text in element.attributes.items()}
        found = self._read("operation", name, values, resource)._replace(operation=task)
        if (name, task) == ("on-fail", "stop"):
            default = "fence" if self.cib.is_fencing_enabled else "block"
            return found._replace(default=default, value=found.value if found.is_set else default)
        return found

    def read_constraint(self, element_id: str, relation: str, resource: str, other: str) -> Constraint | None:
        """Return a constraint with its unusual options; None if the id is not that of one."""
        element = self.cib.elements.get(element_id)
        if element is None or element.tag not in CONSTRAINTS:
            return None
        scope, options = CONSTRAINTS[element.tag], {}
        for part in (part for part in element.walk() if part is element or part.tag in INNER_SCOPES):
            known = load_options(INNER_SCOPES.get(part.tag, scope))
            for name, value in part.attributes.items():
                if name in PARTIES or name not in known or (name == "score" and value.upper() in PLAIN_SCORES):
                    continue
                default = known[name].default or (part.get("first-action", "start") if name in COMPUTED else "")
                if known[name].parse_value(value) != known[name].parse_value(default):
                    options[name] = value
        return Constraint(scope, element_id, relation, resource, other, (*options.items(),), self._locate(element.line))

    def _read(self, scope: Scope, name: str, values: Values, owner: str) -> OptionValue:
        option = get_option(scope, name)
        default = option.get_default(self.release)
        found = next((values[key] for key in (name, *option.aliases) if key in values), None)
        if found is None:
            return OptionValue(scope, name, default or "", default, owner=owner)
        proof = self._locate(found.line)
        return OptionValue(
            scope, name, found.value, default, is_set=True, owner=found.owner or owner, element=found.id, proof=proof
        )

    def _locate(self, line: int) -> Line | None:
        return Line(self.source, line) if self.source is not None and line else None


def read_file_option(rows: Mapping[str, Row], scope: Scope, name: str, release: tuple[int, ...]) -> OptionValue:
    """Return an option of corosync.conf or of sbd's file, whose settings are given by their paths.

    Of an option that each link or node can have, it is the first that differs from the default.
    """
    default = get_option(scope, name).get_default(release)
    sections = {"totem": ("totem.",), "quorum": ("quorum.", "nodelist.")}.get(scope, ("",))
    own = (row for path, row in rows.items() if path.startswith(sections) and path.rpartition(".")[2] == name)
    found = [
        OptionValue(scope, name, row.value.strip(), default, is_set=True, proof=Line(row.source, row.line))
        for row in own
    ]
    return min(found, key=lambda each: each.is_default, default=OptionValue(scope, name, default or "", default))
