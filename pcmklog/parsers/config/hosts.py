"""`/etc/hosts`: what names stand for on that node.

    127.0.0.1    localhost
    192.0.2.1    host.example.com host

gives the path `host` with the value `192.0.2.1`, and the same for `host.example.com`.  The first line of a name
counts for the resolver; a name that stands twice gives two settings.
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config._text import get_file_name, is_text, number_lines

FILE = "hosts"
NAME = compile_lazily(r"^(?:etc[-_.])?hosts(?:\.txt)?$")
ADDRESS = compile_lazily(r"(?=[^\s#]*[.:])[0-9a-fA-F.:]+(?:%\w+)?$")


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is named `hosts` and its first entry is an address with names.

    Ansible has files of this name too.
    """
    if not NAME.search(get_file_name(path)) or not is_text(head):
        return False
    first = next((words for _, line in number_lines(head) if (words := _words(line))), None)
    return first is not None and len(first) > 1 and ADDRESS.match(first[0]) is not None


def settings(data: bytes) -> ConfigResult:
    """Parse a hosts file into one setting for each name, with the address as its value."""
    found: list[Setting] = []
    for number, line in number_lines(data):
        address, *names = _words(line) or [""]
        if ADDRESS.match(address):
            found.extend(Setting(FILE, name, address, number) for name in names)
    return ConfigResult(tuple(found))


def _words(line: str) -> list[str]:
    return line.partition("#")[0].split()
