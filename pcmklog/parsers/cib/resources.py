"""Read the resources of a CIB, with templates, inheritance and defaults.  Source: lib/pengine/complex.c, bundle.c."""

from pcmklog.parsers.cib.expressions import Context, read_nvpairs
from pcmklog.parsers.cib.model import REMOTE_AGENT, Cib, Operation, Resource, Value, Values
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import parse_bool, parse_duration_ms, parse_int, parse_role

KINDS = {"primitive": "primitive", "group": "group", "clone": "clone", "master": "clone", "bundle": "bundle"}
OLD_META = {"master-max": "promoted-max", "master-node-max": "promoted-node-max"}
CONTAINER_TYPES = ("docker", "podman", "rkt")
MAX_REPLICAS = 1000

UNKNOWN = "(by a rule)"


def read_resources(cib: Cib) -> None:
    """Read the resources of a CIB into `cib.resources` and `cib.implicit`."""
    defaults = cib.root.find_all("configuration", "rsc_defaults", "meta_attributes")
    for section in cib.root.find_all("configuration", "resources"):
        for element in section.children:
            _read_resource(cib, element, None, Values(), defaults)


def _read_resource(
    cib: Cib, element: Element, parent: Resource | None, inherited: Values, defaults: list[Element]
) -> bool:
    """Add a resource and those inside it; return whether the element is one."""
    if element.tag not in KINDS or not element.id or element.id in cib.resources:
        return False
    template = cib.elements.get(element.get("template"))
    sources = [template, element] if template else [element]
    resource = cib.resources[element.id] = Resource(element.id, KINDS[element.tag], element.line)
    resource.parent, resource.template = parent.id if parent else "", element.get("template")
    resource.agent = ":".join(filter(None, (sources[0].get(name) for name in ("class", "provider", "type"))))
    context = Context(cib.now, resource=resource)

    def read(tag: str) -> Values:
        return read_nvpairs(cib, (block for each in sources for block in each.find_all(tag)), element.id, context)

    own = read("meta_attributes")
    own.update({new: own[old] for old, new in OLD_META.items() if old in own and new not in own})
    explicit = Values(inherited | own)
    resource.meta = Values(read_nvpairs(cib, defaults, "rsc_defaults", context) | explicit)
    resource.parameters, resource.utilization = read("instance_attributes"), read("utilization")
    resource.operations = _read_operations(cib, resource, sources)
    if resource.kind == "primitive" and explicit.text("container") != resource.id:
        resource.container = explicit.text("container")
    if resource.kind == "bundle":
        _expand_bundle(cib, resource, element)
    elif resource.kind == "clone":
        resource.is_cloned = True
        resource.is_promotable = element.tag == "master" or resource.meta.flag("promotable")
    elif parent:
        resource.is_cloned, resource.is_promotable = parent.is_cloned, parent.is_promotable
    if resource.kind == "primitive" and (guest := own.text("remote-node")):
        meta = Values({name: value for name, value in own.items() if name == "is-managed"})
        cib.implicit[guest] = _make_connection(guest, resource, container=resource.id, meta=meta)
    inside = [child.id for child in element.children if _read_resource(cib, child, resource, explicit, defaults)]
    resource.children = tuple(inside)
    return True


def _make_connection(name: str, owner: Resource, container: str, meta: Values) -> Resource:
    parent = owner.id if owner.kind == "bundle" else ""
    return Resource(name, "primitive", owner.line, parent, agent=REMOTE_AGENT, meta=meta, container=container)


def _expand_bundle(cib: Cib, bundle: Resource, element: Element) -> None:
    """Add the container of each replica, and its connection if a primitive runs inside."""
    runtime = next((child for child in element.children if child.tag in CONTAINER_TYPES), None)
    if runtime is None:
        return
    promoted_max = parse_int(runtime.get("promoted-max", runtime.get("masters")))
    replicas = parse_int(runtime.get("replicas"), promoted_max or 1)
    bundle.is_cloned, bundle.is_promotable = True, promoted_max > 0
    bundle.meta["clone-max"] = Value(str(replicas), bundle.id, runtime.line, bundle.id, "replicas")
    for number in range(min(replicas, MAX_REPLICAS)):
        container, node = f"{bundle.id}-{runtime.tag}-{number}", f"{bundle.id}-{number}"
        agent = f"ocf:heartbeat:{runtime.tag}"
        cib.implicit[container] = Resource(
            container, "primitive", bundle.line, bundle.id, agent=agent, meta=bundle.meta
        )
        if element.find_all("primitive"):
            cib.implicit[node] = _make_connection(node, bundle, container, bundle.meta)


def _read_operations(cib: Cib, resource: Resource, sources: list[Element]) -> tuple[Operation, ...]:
    """Return the operations of a resource, and those of its template that it does not replace."""
    by_source = [source.find_all("operations", "op") for source in sources]
    replaced = {(op.get("name"), parse_role(op.get("role"))) for op in by_source[-1]}
    kept = [op for ops in by_source[:-1] for op in ops if (op.get("name"), parse_role(op.get("role"))) not in replaced]
    found = []
    for op in (*by_source[-1], *kept):
        name, interval_ms = op.get("name"), parse_duration_ms(op.get("interval"))
        context = Context(cib.now, resource=resource, operation=(name, interval_ms))
        meta = read_operation_defaults(cib, context) | read_nvpairs(cib, op.find_all("meta_attributes"), op.id, context)
        values = {key: value.value for key, value in meta.items()} | op.attributes
        found.append(
            Operation(
                op.id, name, interval_ms, parse_role(op.get("role")), values.get("on-fail", "").lower(),
                parse_bool(values.get("enabled", ""), default=True), parse_duration_ms(values.get("timeout", "")),
            )
        )  # fmt: skip
    return tuple(found)


def read_operation_defaults(cib: Cib, context: Context) -> Values:
    """Return what op_defaults sets for the operation in `context`."""
    blocks = cib.root.find_all("configuration", "op_defaults", "meta_attributes")
    return read_nvpairs(cib, blocks, "op_defaults", context)


def collect_parameters(cib: Cib, resource: Resource) -> Values:
    """Return the parameters of a resource with those of its parents; one that a rule sets has the value `UNKNOWN`."""
    found = Values()
    for owner in reversed([*cib.ancestors(resource)]):
        found.update(owner.parameters)
        elements = filter(None, map(cib.elements.get, (owner.template, owner.id)))
        blocks = (block for element in elements for block in element.find_all("instance_attributes"))
        for pair in (pair for block in blocks if block.find_all("rule") for pair in block.find_all("nvpair")):
            found[pair.get("name")] = Value(UNKNOWN, pair.id, pair.line, owner.id, pair.get("name"))
    return found
