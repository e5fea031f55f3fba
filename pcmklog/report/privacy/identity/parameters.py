"""Find hosts, users and accounts in the parameters of resources, fence devices and commands.

A parameter is classified by its name. The names were taken from the metadata of resource-agents and fence-agents.
"""

import re
from collections.abc import Iterator
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily

KIND_BY_NAME = {
    "host": compile_lazily(
        r"(?:host(?:_?name)?s?|(?:host|node)_?(?:list|map)|node_?name|addr(?:ess)?(?:es)?|server(?:_?name)?|portals?"
        r"|(?:^|_)(?:ip|port|plug|proxy|cname|fullname|clientspec|hosts_allow|(?:remote|pve)_node|cluster_nodes)"
        r"|(?:^|_)(?:upstream|endpoint|gateway|broker|relay|peer)s?"
        r"|ping_targets)$"
    ),
    "user": compile_lazily(r"(?:user(?:_?name|s)?|login|owner)$"),
    "account": compile_lazily(
        r"(?:account(?:_?(?:id|name))?|(?:subscription|tenant|project|client|hostedzone)_?id|resource_?group"
        r"|(?:^|_)(?:tenant|project|suborg|workgroup|vpc_network|vmware_datacenter|uuid|crn)(?:_name)?"
        r"|(?:user|project)_domain(?:_name)?)$"
    ),
}
DEVICE_NAMES = ("device", "dev", "what")

# The value is matched by a lookahead, because it may contain further assignments.
ASSIGNMENT = compile_lazily(
    rb"""(?<![\w-])([\w-]{2,60}+)=(?=\\*"([^"\n]{1,500})|\\*'([^'\n]{1,500})|\[([^\n]{1,500}?)\](?!\S)|([^\s,"']{1,500}))"""
)
LONG_OPTION = compile_lazily(rb"""--([a-z][\w-]{1,60}+) ["']?([^\s"'-][^\s"']{0,500})""")
NVPAIR = compile_lazily(rb"<nvpair\s[^<>]{1,2000}")
NVPAIR_NAME, NVPAIR_VALUE = (compile_lazily(rb"""\s%s=\\*["']([^"'\\]+)""" % key) for key in (b"name", b"value"))
# In a logged change of the CIB only the id names the parameter; pcs and crmsh put the name at its end.
CIB_CHANGE = compile_lazily(rb"nvpair\[@id='([^'\n]{1,200})'\]: +@value=([^\n]{1,500}?)(?=, @|$)", re.MULTILINE)
# In the paths of Azure's and Google Cloud's resources, which their error messages quote.
RESOURCE_GROUP = compile_lazily(rb"/resource[Gg]roups/([\w.-]{3,90})")
PROJECT = compile_lazily(rb"projects/([a-z][a-z\d-]{5,29})/(?:zones|regions|global|locations)/")

URL = compile_lazily(r"\b[a-z][a-z0-9+.-]{1,20}://(?:([\w.-]+)(?::[^\s/]*)?@)?([\w.,-]+)", re.IGNORECASE)
REMOTE_SHARE = compile_lazily(r"(?:([\w.,:-]+):|\[[\w:]+\]:|//([\w.-]+))(/[\w./-]*)")
IPV6 = compile_lazily(r"(?<![\w.-])[0-9a-f]{0,4}(?::[0-9a-f]{0,4}){2,7}(?![\w.-])", re.IGNORECASE)
NEXT_KEY = compile_lazily(r";(?: ?[A-Za-z][\w ]{0,40}=|(?i:initial|user|data|integrated|connect|connection|persist)$)")
"""In a connection string.  A value without quotes was cut at a blank, so a key of two words has only its first."""
SEPARATORS = compile_lazily(r"[\s,;:=()\[\]]+")
NAME = compile_lazily(r"(?!0x|[0-9a-f]{8,}$)\w[\w.@-]+\w", re.ASCII | re.IGNORECASE)
"""Three characters or more, and no memory address such as the kernel logs behind `ip=` and `addr=`."""


def find_parameters(text: bytes) -> Iterator[tuple[str, str]]:
    """Yield (name, value) for the parameters in a block of configuration or log text."""
    # ASSIGNMENT is slow, needs an equals sign and never looks beyond its line.
    assigning = b"\n".join([line for line in text.split(b"\n") if b"=" in line])
    pairs = {(name, b"".join(values)) for name, *values in set(ASSIGNMENT.findall(assigning))}
    pairs.update(LONG_OPTION.findall(text), CIB_CHANGE.findall(text))
    pairs.update((b"resource_group", name) for name in RESOURCE_GROUP.findall(text))
    pairs.update((b"project", name) for name in PROJECT.findall(text))
    for element in set(NVPAIR.findall(text)):
        if (name := NVPAIR_NAME.search(element)) and (value := NVPAIR_VALUE.search(element)):
            pairs.add((name[1], value[1]))
    return ((key.decode("utf-8", "replace"), content.decode("utf-8", "replace")) for key, content in pairs)


def extract_names(parameter: str, value: str) -> Iterator[tuple[str, str]]:
    """Yield (kind, name) for what the value of a parameter reveals.

    >>> list(extract_names("device", "filer7:/data")), list(extract_names("timeout", "20s"))
    ([('host', 'filer7'), ('share', 'data')], [])
    """
    kind = _classify(parameter)
    if "://" in value:
        for user, hosts in URL.findall(value):
            yield from (("host", host) for host in hosts.split(",") if NAME.fullmatch(host))
            yield from [("user", user)] if user else []
    elif kind == "share":
        if share := REMOTE_SHARE.match(value):
            hosts = re.split("[,:]", share[1] or share[2] or "")  # Ceph lists its monitors, each with a port
            yield from (("host", host) for host in hosts if host and not host.isdecimal())
            yield from (("share", folder) for folder in share[3].split("/") if NAME.fullmatch(folder))
    elif kind:
        if not parameter.lower().endswith("map"):  # whose entries may be NODE=PLUG
            value = NEXT_KEY.split(value)[0]
        words = (word.removesuffix(".") for word in SEPARATORS.split(IPV6.sub(" ", value)))
        yield from ((kind, word) for word in words if NAME.fullmatch(word))


@lru_cache(4096)
def _classify(parameter: str) -> str | None:
    name = parameter.lower().replace("-", "_")
    if name.rpartition("_")[2] in DEVICE_NAMES:
        return "share"
    return next((kind for kind, pattern in KIND_BY_NAME.items() if pattern.search(name)), None)
