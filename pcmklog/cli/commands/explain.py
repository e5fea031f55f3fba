"""`pcmklog explain`: what a log line, the code of a rule or an option means."""

import sys
from typing import Annotated

import typer

from pcmklog.cli.app import FAILED, FINE, app
from pcmklog.cli.options import ClusterShellOption, RulesOption
from pcmklog.cli.terminal import write_paged
from pcmklog.model import PcmklogError

DETAILS = (
    "For a log line, the output also explains its error numbers, and lists the source file and function that "
    "write the line and the rules that use it. For an option of Pacemaker, Corosync or sbd, it shows the meaning, "
    "the allowed values and the default in each version. For a guide or goal, it shows the steps and when they "
    "are safe."
)


@app.command(epilog=DETAILS)
def explain(
    words: Annotated[list[str], typer.Argument(metavar="LINE|CODE|NAME", show_default=False, hidden=True)] = [],  # noqa: B006 - typer copies it
    *,
    rules: RulesOption = [],  # noqa: B006 - typer copies it
    cluster_shell: ClusterShellOption = None,
) -> int:
    """Explain a log line, rule, problem, agent or option.

    Example: pcmklog explain "Forked child 2143 for process cib"

    For a log line, this shows what the line means, whether it is harmless, and its known causes and their fixes.
    Without an argument, lines are read from standard input, so you can pipe the output of `pcmklog lines` into it.

    You can also give a rule code (ORD101), the name of a known problem, an agent (galera), a cluster option
    (on-fail=block or totem.token), or a guide or goal that the advice mentions (rebuild-replica or node-runs).
    For the migration of the Corosync plugin, give "ver: 0".

    `pcmklog explain agents` prints the guide for AI agents.

    Exit status: 0 if the input was recognised, 2 if it was not.
    """
    from pcmklog.analyze import load_messages, load_rules
    from pcmklog.query.explain import describe_name, format_explanation
    from pcmklog.query.explain import explain_lines as explained

    if not words and sys.stdin.isatty():
        raise PcmklogError("Name a log line in quotes, or pipe lines into it.")
    text = " ".join(words) or sys.stdin.read()
    if not text.strip():
        raise PcmklogError("There is no line to explain: name one in quotes, or pipe lines into it.")
    checks = load_rules(rules)
    if page := describe_name(text, checks, cluster_shell):
        write_paged(page)
        return FINE
    found = [*explained(text, load_messages(rules), checks, cluster_shell)]
    write_paged("\n".join(map(format_explanation, found)))
    return FINE if any(each.is_known for each in found) else FAILED
