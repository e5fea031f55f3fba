"""The known bugs that the releases of a cluster may have."""

from pcmklog.rules.checks.setup import Setup, Trap, Traps, UndecidedError
from pcmklog.rules.known.setup import BundleSetup
from pcmklog.rules.known.table import Condition, Problem, list_problems
from pcmklog.words import listing


def check_known_bugs(setup: Setup) -> Traps:
    """Name, as remarks, the bugs whose range has a node's release, if the cluster uses what they need."""
    bundle = BundleSetup(setup.store)
    bugs = [(one, one.releases) for one in list_problems() if one.kind == "bug" and one.releases]
    stated = {product: bundle.list_releases(product) for product in {releases.product for _, releases in bugs}}
    if not any(stated.values()):
        raise UndecidedError("a list of packages is not in the bundle")
    remarks = []
    for problem, releases in sorted(bugs, key=lambda pair: pair[1].product):
        exposed = [one for one in stated[releases.product] if releases.includes(one.release)]
        if exposed and _is_used(bundle, problem):
            versions, nodes = (
                listing(sorted({one.release for one in exposed})),
                [one.node for one in exposed if one.node],
            )
            fix = f"fixed in {releases.fixed}" if releases.fixed else "not fixed"
            text = f"{releases.product_name} {versions}{f' on {listing(nodes)}' if nodes else ''}: {problem.title}"
            remarks.append(Trap(f"{text} ({fix}). [{problem.id}]", (exposed[0].proof,), is_remark=True))
    return remarks


def _is_used(bundle: BundleSetup, problem: Problem) -> bool:
    """Return whether the bundle shows the agents and settings that a bug needs, and none that rules it out."""
    agent = problem.releases.agent if problem.releases else ""
    if agent and (usage := bundle.observe(Condition(agent=agent))) and not usage.holds:
        return False
    needed = (bundle.observe(one) for one in problem.requires if one.line is None)
    against = (bundle.observe(one) for one in problem.rule_out if one.line is None)
    return all(one and one.holds for one in needed) and not any(one and one.holds for one in against)
