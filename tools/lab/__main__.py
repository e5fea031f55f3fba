"""Run real clusters in namespaces of this machine; see docs/contribute/lab.md."""

import argparse
import json
import re
import subprocess
import sys
import time
from pathlib import Path

from tools.lab import runs
from tools.lab.campaign.driver import Campaign, play_campaign
from tools.lab.machine import HOME, LabError, check_machine
from tools.lab.ordering.command import add_ordering
from tools.lab.plays.driver import PLAYS, perform_play
from tools.lab.plays.judge import PASSED
from tools.lab.procedures.desk import TOOLS
from tools.lab.procedures.draw import draw_batch
from tools.lab.procedures.driver import count_results, play_series
from tools.lab.procedures.manual import PROCEDURES
from tools.lab.scenario import analyze_case, load_scenario, play_scenario
from tools.lab.sweep.command import add_sweep
from tools.lab.systems import SYSTEMS
from tools.lab.trees import build_tree
from tools.lab.trial.driver import Trial, play_trial
from tools.lab.trial.faults import list_kinds
from tools.lab.trial.plan import CHOICES, OLDER_SUITES, choose_database_plan, choose_plan


def build_parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    parser = argparse.ArgumentParser(prog="python -m tools.lab", description=__doc__)
    commands = parser.add_subparsers(required=True)

    run = commands.add_parser("run", help="play a scenario, and write its bundle and its truth")
    run.add_argument("scenario", help="a file, or the beginning of a name in tools/lab/scenarios")
    run.add_argument("--out", type=Path, default=HOME / "cases", help="the folder of cases (%(default)s)")
    run.add_argument("--hold", type=float, default=0, metavar="SECONDS", help="keep the cluster alive afterwards")
    run.add_argument("--logs-like", choices=SYSTEMS, help="imitate the logs and the collector of this system")
    run.add_argument("--analyze", action="store_true", help="then run pcmklog on the bundle")
    run.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    run.set_defaults(handle=run_scenario)

    campaign = commands.add_parser("campaign", help="run Pacemaker's test suite, and write its bundle and its truth")
    campaign.add_argument("name")
    campaign.add_argument("tests", nargs="+", metavar="TEST", help="tests of cts-lab, which run in this order")
    campaign.add_argument("--minutes", type=float, default=60, help="begin no test after this time (%(default)s)")
    campaign.add_argument("--at-boot", action="store_true", help="a fenced node starts the cluster when it is back")
    campaign.add_argument("--nodes", default="node1,node2,node3", help="names of 3 letters or more (%(default)s)")
    campaign.add_argument("--out", type=Path, default=HOME / "cases", help="the folder of cases (%(default)s)")
    campaign.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    campaign.set_defaults(handle=run_campaign)

    trial = commands.add_parser("trial", help="play random faults, and write the bundle and what really happened")
    trial.add_argument("seed", type=int, help="chooses the cluster and the faults")
    trial.add_argument("--minutes", type=float, default=30, help="begin no episode after this time (%(default)s)")
    stage = trial.add_mutually_exclusive_group()
    stage.add_argument("--guests", action="store_true", help="nodes with kernels and storage")
    stage.add_argument("--database", choices=CHOICES["database"], help="a replicated database and a client that writes")
    trial.add_argument("--faults", nargs="+", default=(), metavar="KIND", help="play these kinds, once each")
    trial.add_argument("--advice", action="store_true", help="play pcmklog's plan before each repair")
    trial.add_argument("--check", action="store_true", help="then compare pcmklog's report with the record")
    trial.add_argument("--out", type=Path, default=HOME / "cases", help="the folder of cases (%(default)s)")
    trial.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    trial.set_defaults(handle=run_trial)

    add_procedures(commands.add_parser("procedures", help="play planned work, right or with one mistake"))
    add_runbooks(commands.add_parser("runbooks", help="play the runbooks of the advice, and renew their records"))
    add_sweep(commands.add_parser("sweep", help="break one thing that a start or stop needs, in many episodes"))
    add_ordering(commands.add_parser("ordering", help="record ordering faults between a site's units and the cluster"))
    add_play(commands.add_parser("play", help="make the copies of a database differ, and note their records"))

    judge = commands.add_parser("judge", help="tell whether each record of a held play is in the primary or a backup")
    judge.add_argument("run")
    judge.add_argument("backups", nargs="*", metavar="NODE:PATH")
    judge.set_defaults(handle=judge_play)

    on = commands.add_parser("on", help="run a shell command on a node")
    for name in ("run", "node", "command"):
        on.add_argument(name)
    on.set_defaults(handle=lambda options: runs.run_on_node(options.run, options.node, options.command))

    tell = commands.add_parser("tell", help="ask something of a held cluster")
    tell.add_argument("run")
    tell.add_argument("request", choices=runs.REQUESTS)
    tell.add_argument("nodes", nargs="*")
    tell.set_defaults(handle=lambda options: print(runs.send_request(options.run, [options.request, *options.nodes])))
    return parser


def add_procedures(parser: argparse.ArgumentParser) -> None:
    """Give the command `procedures` its arguments."""
    parser.add_argument("seed", type=int, help="chooses the clusters, the procedures and the mistakes")
    parser.add_argument("--episodes", type=int, default=8, help="how many cases to record (%(default)s)")
    parser.add_argument("--clusters", type=int, default=4, help="how many run side by side (%(default)s)")
    parser.add_argument(
        "--only", nargs="+", default=(), choices=PROCEDURES, metavar="PROCEDURE", help="draw from these"
    )
    parser.add_argument("--tools", nargs="+", default=TOOLS, choices=TOOLS, help="draw from these")
    parser.add_argument("--right", type=float, default=0.45, help="the share without a mistake (%(default)s)")
    parser.add_argument("--out", type=Path, default=HOME / "cases", help="the folder of cases (%(default)s)")
    parser.add_argument("--series", type=int, help=argparse.SUPPRESS)
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.set_defaults(handle=run_procedures)


def add_play(parser: argparse.ArgumentParser) -> None:
    """Give the command `play` its arguments."""
    parser.add_argument("name", choices=PLAYS)
    parser.add_argument("--out", type=Path, default=HOME / "cases", help="the folder of cases (%(default)s)")
    parser.add_argument("--hold", type=float, default=0, metavar="SECONDS", help="keep the cluster alive afterwards")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.set_defaults(handle=run_play)


def add_runbooks(parser: argparse.ArgumentParser) -> None:
    """Give the command `runbooks` its arguments."""
    parser.add_argument("goals", nargs="*", metavar="GOAL", help="a runbook, or GOAL.SCENE; all by default")
    parser.add_argument("--jobs", type=int, default=8, help="how many clusters run side by side (%(default)s)")
    parser.add_argument("--then", default="", metavar="COMMAND", help="type this after the steps, and keep no record")
    parser.add_argument("--out", type=Path, default=HOME / "cases/runbooks", help="for logs and bundles (%(default)s)")
    parser.add_argument("--single", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.set_defaults(handle=run_runbooks)


def run_scenario(options: argparse.Namespace) -> int:
    """Launch a run; inside it, play the scenario."""
    scenario = load_scenario(options.scenario)
    if options.logs_like:
        scenario = scenario.with_logs_like(options.logs_like)
    out = options.out.resolve() / scenario.name
    if not options.inside:
        status = runs.launch(scenario.name, scenario.setup, [*sys.argv[1:], "--inside"])
        if status or not options.analyze:
            return status
        return max((analyze_case(truth.parent) for truth in sorted(out.rglob("expect.json"))), default=0)
    cluster = runs.create_cluster(scenario.name, scenario.setup, out)
    status = 0
    try:
        play_scenario(scenario, cluster, out)
    except LabError as error:  # a held cluster shows why
        print(error, file=sys.stderr, flush=True)
        status = 2
    if options.hold:
        runs.hold(scenario.name, cluster, options.hold)
    return status


def run_campaign(options: argparse.Namespace) -> int:
    """Launch a run; inside it, play the campaign."""
    if not re.fullmatch(r"\w[\w.-]*", options.name):  # the run's folder is removed afterwards
        raise LabError(f"{options.name!r} is no name for a campaign: use letters, digits, dots and dashes.")
    campaign = Campaign(options.nodes.split(","), options.tests, options.minutes, options.at_boot)
    if not options.inside:
        return runs.launch(options.name, campaign.build_setup(), [*sys.argv[1:], "--inside"])
    out = options.out.resolve() / options.name
    play_campaign(campaign, runs.create_cluster(options.name, campaign.build_setup(), out), out)
    return 0


def run_trial(options: argparse.Namespace) -> int:
    """Launch a run; inside it, play the trial."""
    seed, database = options.seed, options.database
    plan = choose_database_plan(seed, database) if database else choose_plan(seed, on_guests=options.guests)
    out = options.out.resolve() / plan.name
    if options.inside:
        trial = Trial(plan, options.minutes, options.faults, options.advice)
        play_trial(trial, runs.create_cluster(plan.name, plan.build_setup(), out), out)
        return 0
    list_kinds(plan, options.faults)  # refuses an unknown one
    if not options.minutes > 0:
        raise LabError("--minutes must be more than 0.")
    if (out / "truth.json").exists():
        raise LabError(f"{out} has a recorded trial; move it away, or take another seed.")
    if plan.kind == "container" and plan.suite in OLDER_SUITES and not database:
        build_tree(OLDER_SUITES[plan.suite])
    print(f"{plan.name}: {', '.join(plan.services)} on {len(plan.nodes)} nodes of {plan.suite}, into {out}", flush=True)
    print("After Ctrl-C the episodes so far are saved; a second one ends the run at once.", flush=True)
    status = runs.launch(plan.name, plan.build_setup(), [*sys.argv[1:], "--inside"], grace_s=300)
    if status or not options.check:
        return status
    scorers = ["trial", "plans"] if options.advice else ["trial"]
    checks = [subprocess.run([sys.executable, "-m", "tools.score", name, out], check=False) for name in scorers]
    return max(check.returncode for check in checks)


def run_procedures(options: argparse.Namespace) -> int:
    """Launch a run for each cluster; inside it, play the episodes that are not yet recorded."""
    batch = draw_batch(options.seed, options.episodes, options.clusters, options.only, options.right)
    out = options.out.resolve()
    if options.series is not None:
        series = batch[options.series]._replace(tools=options.tools)
        if not options.inside:
            build_tree("trixie")  # for the upgrades
            return runs.launch(series.run, series.build_setup(), [*sys.argv[1:], "--inside"])
        play_series(series, runs.create_cluster(series.run, series.build_setup(), out), out)
        return 0
    command = ["setpriv", "--pdeathsig", "TERM", sys.executable, "-m", "tools.lab", *sys.argv[1:], "--series"]
    (logs := out / ".lab").mkdir(parents=True, exist_ok=True)
    print(f"The cases go to {out}, and the progress of each cluster to {logs}.", flush=True)
    processes = []
    for index, series in enumerate(batch):
        if series.list_open(out):
            with (logs / f"{series.run}.log").open("a") as log:
                processes.append(subprocess.Popen([*command, str(index)], stdout=log, stderr=log))
            time.sleep(15)  # boots are dear
    for process in processes:
        process.wait()
    print(", ".join(f"{count} {result}" for result, count in count_results(options.seed, out).items()))
    return 2 if any(series.list_open(out) for series in batch) else 0


def run_runbooks(options: argparse.Namespace) -> int:
    """Launch a run for each scene; inside it, play the scene."""
    from tools.lab.runbooks import driver, scenes  # noqa: PLC0415 (the other commands work without pcmklog's libraries)

    chosen, out = scenes.load_scenes(options.goals), options.out.resolve()
    if options.jobs < 1:
        raise LabError("--jobs must be 1 or more.")
    if not options.single:
        print(f"The log and the bundle of each play go to {out}.", flush=True)
        return driver.play_scenes(chosen, options.jobs, out, options.then)
    (scene,) = chosen
    if not options.inside:
        return runs.launch(scene.name, scene.build_setup(), [*sys.argv[1:], "--inside"])
    from tools.lab.runbooks.play import play_scene  # noqa: PLC0415 (it loads the whole analysis)

    cluster = runs.create_cluster(scene.name, scene.build_setup(), out / scene.name)
    (out / scene.name / driver.RESULT).write_text(json.dumps(play_scene(scene, cluster, options.then)))
    return 0


def run_play(options: argparse.Namespace) -> int:
    """Launch a run; inside it, perform the play."""
    name, play = options.name, PLAYS[options.name]
    if not options.inside:
        return runs.launch(name, play.build_setup(), [*sys.argv[1:], "--inside"])
    out = options.out.resolve() / name
    cluster = runs.create_cluster(name, play.build_setup(), out)
    judge = None
    try:
        judge = perform_play(play, cluster, out).give_verdict
    except LabError as error:  # a held cluster shows why
        print(f"The play has failed: {error}", file=sys.stderr, flush=True)
    if options.hold:
        runs.hold(name, cluster, options.hold, judge)
    return 0 if judge else 2


def judge_play(options: argparse.Namespace) -> int:
    """Print the verdict on a held play, and return 0 if it has passed."""
    verdict = runs.send_request(options.run, ["judge", *options.backups], longest_s=600)
    print(verdict)
    return 0 if verdict.endswith(PASSED) else 1


def main() -> int:
    """Run the command line, and return the exit status."""
    options = build_parser().parse_args()
    try:
        if not getattr(options, "list", False):  # a list starts no cluster
            check_machine()
        return options.handle(options) or 0
    except LabError as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
