"""The log and the CIB of a small replicated database, and the means to vary them."""

from pcmklog.analyze import analyze
from tests.support.paths import RULE_SAMPLES


def read_sample(name):
    return [(RULE_SAMPLES / name / file).read_text(encoding="utf-8") for file in ("messages", "cib.xml")]


CRASH, REDIS = read_sample("RSC819/good")
PGSQL = REDIS.replace('"redis"', '"pgsql"')
SITE_MADE = REDIS.replace('provider="heartbeat" type="redis"', 'provider="site" type="ledger"')
QUIET = "".join(line for line in CRASH.splitlines(keepends=True) if " redis[" not in line)
HEALTHY = "".join(line for line in QUIET.splitlines(keepends=True) if " 10:10:" not in line)
NOT_PROMOTED = "".join(
    line for line in QUIET.splitlines(keepends=True) if "promote operation for db on node2" not in line
)


def analyze_replicas(folder, log, cib=REDIS, **options):
    (folder / "messages").write_text(log)
    (folder / "cib.xml").write_text(cib)
    return analyze([folder], page=False, **options)


def add(log, *lines):
    added = [*log.splitlines(), *(f"Nov 22 {line}" for line in lines)]
    return "\n".join(sorted(added, key=lambda line: line[:15])) + "\n"


def set_status(time, old, new):
    """Return the agent's line, as in the lab's recordings; attrd does not log this attribute."""
    return f"{time} node1 pgsql(db)[2050]: INFO: Changing db-data-status on node2 : {old}->{new}."


def run_sudo(time, node, command, user="ops"):
    return f"{time} {node} sudo[7]:      {user} : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND={command}"


def finish(time, node, task, result="ok"):
    return f"{time} {node} pacemaker-controld[117]:  notice: Result of {task} operation for db on {node}: {result}"


IN_SYNC = set_status("10:00:09", "", "STREAMING|SYNC")
DISCONNECTED = set_status("10:05:00", "STREAMING|SYNC", "DISCONNECT")


def list_steps(report):
    return report["postmortem"]["incidents"][0]["actions"]
