"""Read the command of any firewall."""

from collections.abc import Iterator

from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.options import Call
from pcmklog.state.host.filters.firewalld import read_firewalld
from pcmklog.state.host.filters.iptables import read_iptables
from pcmklog.state.host.filters.nft import read_nft
from pcmklog.state.host.filters.rules import Edit, Statement
from pcmklog.state.host.filters.ufw import read_ufw

READERS = {"nft": read_nft, "firewall-cmd": read_firewalld, "ufw": read_ufw}


def list_statements(call: Call) -> Iterator[Statement]:
    """Yield the parts of a command that change the rules in force."""
    if call.program in READERS:
        statements = READERS[call.program](call.arguments)
    elif not call.program.endswith(("-restore", "-apply", "-save", "-translate")):
        statements = read_iptables(call.program, call.arguments)
    else:
        path = next((word for word in call.arguments if word.startswith("/")), call.program)
        is_loading = is_command_of_kind(" ".join((call.program, *call.arguments)), "changes_network")
        statements = iter([Statement(path, (Edit("load"),))] if is_loading else ())
    return (statement for statement in statements if statement.edits)
