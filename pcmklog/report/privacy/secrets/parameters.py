"""Find the parameters of the cluster's configuration in a text, and the secrets in their values.

<nvpair id="a" name="smtp_pw" value="x"/>           an element of a CIB, or of a logged change
<recipient id="a" value="https://..."/>             the recipient of an alert
nvpair[@id='a']:  @value=x                          a logged change, which has only the id
pcs resource update mail smtp_pw=x                  a command or a listing
crm configure alert a /bin/x to https://...         the recipient of an alert in a command, a listing or a message
"""

import html
from collections.abc import Iterator
from itertools import accumulate
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import Rating, locate_secret, may_name_secret, rate_name
from pcmklog.state.config.secret_values import find_secrets
from pcmklog.state.config.values import is_named_by_id
from pcmklog.state.host.peers.plain_values import Span, is_plain_value

if TYPE_CHECKING:
    from pcmklog.store import Store

BEFORE_PARAMETERS = (
    "resource create ", "resource update ", "stonith create ", "stonith update ", " params ", " attributes: ",
    "alert create ", "alert update ", "alert recipient ",
)  # fmt: skip
"""In the commands and listings that have parameters, in lower case."""
SETTERS = ("crm_resource -", "crm_attribute -", "attrd_updater -", "resource param ", "node attribute ")
MARKS = ("value=", ' description="', "<podman ", "<docker ", " aborted by ", "alert ", *SETTERS, *BEFORE_PARAMETERS)
"""A text in lower case that has a parameter contains one of these."""
ELEMENT = compile_lazily(r"""<(nvpair|recipient|podman|docker)((?>(?:\s+[\w:-]+=(?:"[^"]*"?|'[^']*'?|[^\s<>]*))+))""")
ATTRIBUTE = compile_lazily(r"""([\w:-]+)=(?:\\?"([^"]*?)(?:\\?"|$)|'([^']*)|([^\s<>]*?)(?=\s|/?$))""")
DESCRIPTION = compile_lazily(r'''\sdescription="([^"]+)"''')
COMMAND_ATTRIBUTES = ("options", "run-command")
CHANGE = compile_lazily(
    r"(?m)(?:/(?P<kind>\w+)\[@id='(?P<set>[^']{1,300})'\]/)?(?P<tag>nvpair|recipient)\[@id='(?P<id>[^']{1,300})'\]: +"
    r"(?:@(?!value)\w+=\S*, ){0,3}@value=(?P<value>.+?)(?=, @[\w-]+=|\r?$).*"
)
CHANGED_NAME = compile_lazily(r" @name=([^\s,]+)")
COMMAND = compile_lazily(rf"(?i)(?:{'|'.join(BEFORE_PARAMETERS)}).*")
WORD = r"""(?:"([^"]*)|'([^']*)|(\S+?)(?=["'`]{0,2}[).,;]{0,2}(?!\S)))"""
SET_WORD = compile_lazily(rf"\s*{WORD}")
ARGUMENT = compile_lazily(rf"""(?<!\S)(?:([\w.-]+)={WORD}|(['"])([\w.-]+)=(.*?)(?=\5|$))""")
"""An assignment, without the quotes and punctuation of a text that cites the command."""
ABORTED = compile_lazily(
    r"(?m) aborted by [\w.:-]+(?:,| doing \w+) (?P<name>[\w.-]+)=(?P<value>.+?)"
    r"(?=: (?:Configuration|Non-status|Transient attribute) change|\r?$)"
    r"|tag=nvpair, id=[\w.:-]+, name=(?P<old_name>[\w.-]+), value=(?P<old_value>.+?)(?=, magic=|\r?$)"
)
"""The controller quotes the change that aborts a transition.  The second form is that of early 1.1 versions."""
SETTER = compile_lazily(rf"(?:{'|'.join(SETTERS)})[^|;&\n]{{0,2000}}")
SET_NAME = compile_lazily(
    r"""(?:\s(?:-[pn] ?|--(?:set-parameter|name)[ =])|(?P<verb>\sset ))["']?(?P<name>[\w.-]+)["']?"""
)
SET_VALUE = compile_lazily(r"\s(?:-[vU] ?|--(?:parameter-value|update)[ =])")
ALERT = compile_lazily(
    r"(?:alert recipient (?:add|update) |Recipient: \S+ (?=\(value=)"
    r"""|configure alert |\balert (?:[\w.-]+ ["']?/\S+|via \S+)(?= (?:to|meta|attributes|select) )).*"""
)
"""A command or a listing of pcs or crmsh, or the message with which Pacemaker sends an alert."""
RECIPIENT = compile_lazily(rf"""(?<![^\s(])(?:value=|["']value=)?(?=["']?[\w+.-]+://){WORD}""")
"""A URL that is an argument of its own or the `value`, and so does not belong to another parameter."""
ENTITY_OR_TEXT = compile_lazily(r"&#?\w{1,8};|(?s:.)")


class Parameter(NamedTuple):
    """The position of a value in a text, with its name or the id of its element.

    If the value of an agent's parameter has only an id that does not show the name, `is_anonymous` is set.
    """

    span: Span
    name: str = ""
    element_id: str = ""
    is_anonymous: bool = False
    is_xml: bool = False


def find_parameter_secrets(text: str, store: Store | None) -> Iterator[Span]:
    """Yield the secrets of all parameters in a text.  The `store` supplies the names that the text lacks."""
    for parameter in list_parameters(text):
        offset, value = parameter.span[0], text[slice(*parameter.span)]
        names = _look_up_names(parameter, store)
        if not names and parameter.is_anonymous and value.strip("*") and not is_plain_value(value):
            yield parameter.span
        for name in names or [parameter.name or parameter.element_id]:
            spans = _find_in_xml(name, value) if parameter.is_xml and "&" in value else find_secrets(name, value)
            yield from ((offset + begin, offset + end) for begin, end in spans)


def find_named_secrets(text: str) -> Iterator[Span]:
    """Yield the values whose name alone marks them as secret, so that they can be hidden in other texts too."""
    for parameter in list_parameters(text):
        name = parameter.name or parameter.element_id
        begin, end = parameter.span
        if rate_name(name) is Rating.SECRET and find_secrets(name, text[begin:end]):
            yield begin + locate_secret(name, text[begin:end]), end


def list_parameters(text: str) -> Iterator[Parameter]:
    """Yield the parameters in the elements, logged changes and commands of a text."""
    for element in ELEMENT.finditer(text):
        spans = {found[1]: found.span(found.lastindex or 0) for found in ATTRIBUTE.finditer(text, *element.span(2))}
        yield from _read_element(element[1], text, spans)
    for description in DESCRIPTION.finditer(text):
        yield Parameter(description.span(1), "description", is_xml=True)
    for change in CHANGE.finditer(text) if "@value=" in text else ():
        renamed = CHANGED_NAME.search(change[0])
        if renamed or change["tag"] == "recipient":
            yield Parameter(change.span("value"), renamed[1] if renamed else "recipient")
            continue
        parent = change["set"] or ""
        is_of_agent = change["kind"] == "instance_attributes" and "/cib/status" not in text
        is_anonymous = is_of_agent and not is_named_by_id(change["id"], parent)
        yield Parameter(change.span("value"), change["id"].removeprefix(f"{parent}-"), change["id"], is_anonymous)
    for command in COMMAND.finditer(text):
        for argument in ARGUMENT.finditer(text, *command.span()):
            yield Parameter(argument.span(argument.lastindex or 0), argument[1] or argument[6])
    yield from _read_recipients(text)
    for line in ABORTED.finditer(text) if "abort" in text else ():
        yield Parameter(line.span(line.lastindex or 0), line["name"] or line["old_name"])
    for command in SETTER.finditer(text):
        yield from _read_setter(text, *command.span())


def _read_recipients(text: str) -> Iterator[Parameter]:
    """Yield the URLs of alert recipients, which commands give without a name or under the name `value`."""
    for alert in ALERT.finditer(text) if "://" in text else ():
        for url in RECIPIENT.finditer(text, *alert.span()):
            yield Parameter(url.span(url.lastindex or 0), "recipient")


def _read_setter(text: str, begin: int, end: int) -> Iterator[Parameter]:
    """Yield the parameter of a command that takes its name and its value as separate arguments."""
    named = SET_NAME.search(text, begin, end)
    if named is None:
        return
    before_value = named if named["verb"] else SET_VALUE.search(text, begin, end)
    if before_value and (value := SET_WORD.match(text, before_value.end())):
        yield Parameter(value.span(value.lastindex or 0), named["name"])


def _read_element(tag: str, text: str, spans: dict[str, Span]) -> Iterator[Parameter]:
    if tag not in ("nvpair", "recipient"):
        yield from (Parameter(spans[name], name, is_xml=True) for name in COMMAND_ATTRIBUTES if name in spans)
    elif "value" in spans and (tag == "recipient" or "name" in spans):
        yield Parameter(spans["value"], text[slice(*spans["name"])] if tag == "nvpair" else tag, is_xml=True)
    elif "value" in spans and "id" in spans:
        is_anonymous = "/cib/status" not in text
        yield Parameter(spans["value"], "", text[slice(*spans["id"])], is_anonymous, is_xml=True)


def _look_up_names(parameter: Parameter, store: Store | None) -> set[str]:
    """Return the names that the bundle has for the id of a parameter."""
    if store is None or not parameter.element_id:
        return set()
    from pcmklog.state.config.pair_names import map_pair_names  # noqa: PLC0415 - few texts need the parsed CIB

    names = map_pair_names(store).get(parameter.element_id, set())
    return names | {parameter.name} if names and may_name_secret(parameter.name) else names


def _find_in_xml(name: str, value: str) -> list[Span]:
    """Return the secrets in the value of an attribute that has entities such as `&quot;`."""
    pieces = ENTITY_OR_TEXT.findall(value)
    offsets = [0, *accumulate(map(len, pieces))]
    plain = "".join(html.unescape(piece)[:1] or " " for piece in pieces)
    return [(offsets[begin], offsets[end]) for begin, end in find_secrets(name, plain)]
