"""A cluster with replicated PostgreSQL under ocf:heartbeat:pgsql, whose primary is on beta."""

from tools.lab.plays import stories
from tools.lab.plays.driver import Play
from tools.lab.plays.pair import PATIENCE_S, Pair, configure_database
from tools.lab.runbooks.scenes import Scene
from tools.lab.runbooks.stage import Stage
from tools.lab.trial.databases.pgsql import DATA, Pgsql
from tools.lab.trial.databases.stage import install_volumes


class PgsqlStage(Stage):
    """The database and its writing client are those of the trials."""

    packages = f"{Stage.packages} postgresql resource-agents"

    def _start_services(self, scene: Scene) -> None:
        cluster = self.cluster
        server = Pgsql(cluster, Play(stories.fail_back, "pgsql", scene.mode).build_plan())
        install_volumes(cluster)
        cluster.join_s = PATIENCE_S
        cluster.start()
        for node, status in (("alpha", "DISCONNECT"), ("beta", "LATEST")):  # the agent then promotes beta
            self.alpha.run(f"crm_attribute -N {node} -l forever -n {server.service.resource}-data-status -v {status}")
        configure_database(server)
        self._pair = Pair(server)
        self._pair.wait_for_sync(self.alpha)
        self.writer = self._pair.writer
        self.open_store = lambda: server.session(self._pair.address, server.service.port)

    def map_runs(self, unit: str) -> dict[str, str]:
        """For the database, return the nodes on which it is a primary, each with the server's pid."""
        if unit != self.writer.service:
            return super().map_runs(unit)
        primaries = [node for node in self.cluster.nodes if node.pid and self._pair.is_primary(node)]
        return {node.name: node.run(f"head -1 {DATA}/postmaster.pid") for node in primaries}
