"""What the table of options says about a name, as labelled rows for `pcmklog explain`."""

from collections.abc import Iterator, Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.options import Option, Scope, find_options

Row = tuple[str, str]
SETTING = compile_lazily(r"(?P<path>[\w.\[\]-]+\.)?(?P<name>[\w#-]+)(?: *= *[\"']?(?P<value>[^\s\"']*)[\"']?)?")
SECTIONS: Mapping[str, tuple[Scope, ...]] = {
    "totem": ("totem",),
    "quorum": ("quorum",),
    "nodelist": ("totem", "quorum"),
}
"""The sections of corosync.conf with which a path may begin, and the scopes that have their options."""
PLACES: Mapping[Scope, tuple[str, str]] = {
    "cluster": ("cluster property", "crm_config of the CIB"),
    "node": ("node attribute", "the attributes of a node, permanent or until it restarts"),
    "resource": ("meta attribute of a resource", "meta_attributes of the resource or its parent, or rsc_defaults"),
    "group": ("meta attribute of a group", "meta_attributes of the group"),
    "clone": ("meta attribute of a clone", "meta_attributes of the clone, or rsc_defaults"),
    "remote": ("parameter of a remote node", "instance_attributes of its ocf:pacemaker:remote resource"),
    "operation": ("option of an operation", "the op of a resource, or op_defaults"),
    "location": ("option of a location constraint", "rsc_location, or its rule"),
    "colocation": ("option of a colocation constraint", "rsc_colocation"),
    "order": ("option of an order constraint", "rsc_order"),
    "set": ("option of a resource set", "resource_set of a constraint"),
    "ticket": ("option of a ticket constraint", "rsc_ticket"),
    "device": ("parameter of a fence device", "instance_attributes of the device"),
    "totem": (
        "totem option of Corosync",
        "corosync.conf, in the section totem, or in its subsection interface if the option belongs to one link",
    ),
    "quorum": ("quorum option of Corosync", "corosync.conf, in the section quorum or its device"),
    "sbd": ("setting of sbd", "/etc/sysconfig/sbd or /etc/default/sbd"),
}
"""What an option of each scope is called, and where it is set."""
OTHER_PLACES = {
    "msgwait": "the header of each sbd disk, which `sbd dump` shows",
    "quorum_votes": "corosync.conf, in a node of the section nodelist",
    "nodeid": "corosync.conf, in a node of the section nodelist, or in the section totem",
    "OCF_CHECK_LEVEL": "instance_attributes of the op",
}
PRODUCT_NAMES = {"pacemaker": "Pacemaker", "corosync": "Corosync", "sbd": "sbd"}


def describe_options(text: str) -> list[tuple[str, list[Row]]]:
    """Return a heading and rows for each option that NAME, NAME=VALUE or a path such as totem.token can mean."""
    if not (setting := SETTING.fullmatch(text)):
        return []
    options = find_options(setting["name"])
    if path := setting["path"]:
        scopes = SECTIONS.get(path.removeprefix("runtime.config.").partition(".")[0], ())
        options = [option for option in options if option.scope in scopes]
    return [(f"{one.name}: {PLACES[one.scope][0]}", [*_list_rows(one, setting["value"])]) for one in options]


def _list_rows(option: Option, value: str | None) -> Iterator[Row]:
    yield "meaning", option.what
    yield "value", _describe_value(option, value) if value else ""
    yield "set in", OTHER_PLACES.get(option.name, PLACES[option.scope][1])
    fixed, computed = option.describe_default(), option.default_text
    defaults = (fixed, computed) if option.default else (computed, fixed)  # the present one first
    yield from _label_first("default", [*filter(None, defaults)] or ["none"])
    yield "releases", _describe_releases(option)
    yield from _label_first("choices", [f"{_spell(option, one)}: {what}" for one, what in option.values.items()])
    yield "also", ", ".join(option.aliases)


def _describe_value(option: Option, value: str) -> str:
    """Return what a value means as a choice, and whether it is the default."""
    parsed = option.parse_value(value)
    meaning = option.values.get(str(parsed), "")
    if option.type == "choice" and not meaning:
        return f"{value} is not one of the choices."
    defaults = [parsed == option.parse_value(one) for one in option.list_defaults()]
    if not option.default:
        return f"{value}: {meaning}" if meaning else ""
    usual = "the usual default" if option.default_text else "the default"
    verdict = usual if all(defaults) else "the default of some releases" if any(defaults) else f"not {usual}"
    return f"{value} is {verdict}. {meaning}".strip()


def _describe_releases(option: Option) -> str:
    ends = [f"{word} {release}" for word, release in (("since", option.since), ("up to", option.until)) if release]
    return f"{PRODUCT_NAMES[option.product]} {', '.join(ends)}" if ends else ""


def _spell(option: Option, choice: str) -> str:
    """Return a choice as it is written in the CIB, where roles and the kinds of orders have a capital."""
    return choice.capitalize() if option.type == "role" or option.default.istitle() else choice


def _label_first(label: str, texts: list[str]) -> Iterator[Row]:
    return (("" if at else label, text) for at, text in enumerate(texts))
