"""`pcmklog explain`: what a log line, the code of a rule or an option means."""

from __future__ import annotations

import sys
from typing import Annotated

import typer

from pcmklog.cli.app import FAILED, FINE, app, report_errors
from pcmklog.cli.options import ClusterShellOption, DebugOption, RulesOption
from pcmklog.cli.terminal import use_pager, write_stdout
from pcmklog.model import PcmklogError


@app.command()
def explain(
    words: Annotated[list[str], typer.Argument(metavar="LINE|CODE|NAME", show_default=False, hidden=True)] = [],  # noqa: B006 - typer copies it
    *,
    rules: RulesOption = [],  # noqa: B006 - typer copies it
    cluster_shell: ClusterShellOption = None,
    debug: DebugOption = False,
) -> int:
    """Explain a line, rule, problem, agent, option or guide.

    Shows what the line and its numbers mean, whether it is harmless, its known causes and their fixes, its source file
    and function, and the rules that use it.  Also shows the rule's page for a code such as ORD101, the description of a
    known problem given by name, or what is known about an agent such as galera.  For an option of Pacemaker,
    Corosync or sbd, such as on-fail=block or totem.token, it shows the meaning, the choices and the default by release.
    For a guide or a goal that the advice names, such as rebuild-replica or node-runs, it shows the steps and when they
    are safe.

    pcmklog explain "Forked child 2143 for process cib"

    Without LINE, lines are read from standard input: pcmklog lines BUNDLE --around f1 | pcmklog explain

    Exit status: 0 recognised, 2 not recognised.
    """
    with report_errors(debug=debug):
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
            with use_pager():
                write_stdout(page)
            return FINE
        found = [*explained(text, load_messages(rules), checks, cluster_shell)]
        with use_pager():
            write_stdout("\n".join(map(format_explanation, found)))
        return FINE if any(each.is_known for each in found) else FAILED
