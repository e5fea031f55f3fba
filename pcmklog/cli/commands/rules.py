"""`pcmklog rules`: what is looked for."""

from typing import Annotated

import typer

from pcmklog.cli.app import HELP, PLAIN, CommandSet, app
from pcmklog.cli.brief import BriefGroup
from pcmklog.cli.options import ClusterShellOption, RulesOption
from pcmklog.cli.terminal import write_paged

rules_app = CommandSet(cls=BriefGroup, help="List the rules, or explain one.", context_settings=HELP, **PLAIN)
app.add_typer(rules_app, name="rules")


@rules_app.command("list")
def rules_list(*, rules: RulesOption = []) -> None:  # noqa: B006 - typer copies it
    """List all rules and the faults that they find."""
    from pcmklog.rule import rules as all_rules

    listed = "".join(f"{r.code}  {r.severity:8}  {r.name}: {r.summary}\n" for r in all_rules(rules))
    write_paged(listed)


@rules_app.command("show")
def rules_show(
    code: Annotated[str, typer.Argument(help="The code of a rule, such as ORD101.", show_default=False)],
    *,
    rules: RulesOption = [],  # noqa: B006 - typer copies it
    cluster_shell: ClusterShellOption = None,
) -> None:
    """Explain one rule.

    Example: pcmklog rules show ORD101
    """
    from pcmklog.query.explain import describe_rule
    from pcmklog.rule import rules as all_rules

    page = describe_rule(code, all_rules(rules), cluster_shell)
    write_paged(page)


@rules_app.command("problems")
def rules_problems(*, rules: RulesOption = []) -> None:  # noqa: B006 - typer copies it
    """List the known problems.

    To read about one of them, run `pcmklog explain NAME`.
    """
    from pcmklog.report.wording import flatten_text
    from pcmklog.rule import rules as all_rules
    from pcmklog.rules.known.table import list_problems

    all_rules(rules)
    listed = "".join(f"{one.kind:8}  {one.id}: {flatten_text(one.title)}\n" for one in list_problems())
    write_paged(listed)
