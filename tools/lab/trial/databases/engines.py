"""The databases, by the name that DATABASE has."""

from tools.lab.cluster import Cluster
from tools.lab.trial.databases.drbd import Drbd
from tools.lab.trial.databases.engine import Engine
from tools.lab.trial.databases.mariadb import Mariadb
from tools.lab.trial.databases.pgsql import Pgsql
from tools.lab.trial.databases.redis import Redis
from tools.lab.trial.plan import Plan

ENGINES: dict[str, type[Engine]] = {"drbd": Drbd, "mariadb": Mariadb, "pgsql": Pgsql, "redis": Redis}


def make_engine(cluster: Cluster, plan: Plan) -> Engine:
    """Return the engine of a plan that has a database."""
    assert plan.database
    return ENGINES[plan.database.name](cluster, plan)
