"""The cluster of a series: set up once, and booted from a copy of its disks for each episode."""

import copy
import shutil
import time
from collections.abc import Sequence

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError, call
from tools.lab.node import Node, wait_until
from tools.lab.procedures.desk import CONF, Desk
from tools.lab.trial.plan import Plan
from tools.lab.trial.recorder import Recorder
from tools.lab.trial.stage import list_resources

KEYS = "/run/typed"
EDITOR = f'#!/bin/sh\nexec sed -Ez -i -f {KEYS} "$1"\n'
FRUGAL_PCSD = "PCSD_WORKER_COUNT=1\nPCSD_CHECK_INTERVAL_MS=1000\n"  # ten workers take 8 s of CPU to start
BOOT_S = 28  # longer than token and consensus, so that a fenced node is not back too early
ROTATE = (
    "find /var/log -type f -size +0 -not -path '*/journal/*' -exec truncate -s 0 {} +;"
    " rm -f /var/lib/pacemaker/cib/cib-*.raw*; systemctl kill -s HUP rsyslog"
)


class Stage:
    """The machines, with what watches them."""

    def __init__(self, cluster: Cluster, plan: Plan) -> None:
        self.cluster, self.plan = cluster, plan
        self.machines = {one.name: one for one in (*cluster.nodes, *cluster.hosts)}
        self.work = cluster.nodes[0].folder.parents[1]
        self._with_spare = copy.copy(cluster)
        self._with_spare.nodes = [*self.machines.values()]
        self._disks = {one.upper: one.folder / "saved" for one in self.machines.values()}
        self._disks[self.work / "san"] = self.work / "san-saved"
        self.recorder = Recorder(self._with_spare, plan.list_services(), slowness=4)

    def set_up(self) -> None:
        """Configure the services and pcsd, on the spare host too, and keep a copy of the disks."""
        cluster, first = self.cluster, self.cluster.nodes[0]
        cluster.hosts[0].uninstall(CONF)
        for node in self.machines.values():
            node.boot_s = BOOT_S
            node.install("/usr/local/bin/vi", EDITOR, 0o755)
            node.extend("/etc/default/pcsd", FRUGAL_PCSD)
            node.install("/etc/sudoers.d/root", "Defaults:root !log_allowed\n", 0o440)  # crmsh 5 calls sudo itself
        cluster.start()
        lines = list_resources(self._with_spare, self.plan)
        cluster.configure(
            *(line.replace("interval=10s", "interval=30s") if " ocf:" in line else line for line in lines)
        )
        if len(cluster.nodes) == 2:
            first.run("crm_resource -r fence-pdu -p pcmk_delay_max -v 8")
        for service in self.plan.list_services():
            cluster.watch(service.resource, service.number, service.port)
        for node in self.machines.values():
            node.run("sed -i 's/sleep .*/sleep 2/' /etc/systemd/system/*/drain.conf")  # nginx's unit allows only 5 s
            node.run("cp /root/.ssh/* ~ops/.ssh; chown -R ops: ~ops/.ssh")  # under sudo, crmsh logs in as ops
            node.run("echo hacluster:hacluster | chpasswd; systemctl start pcsd")
        first.run(f"pcs host auth {' '.join(self.machines)} -u hacluster -p hacluster")
        for node in self.machines.values():
            node.cut_power()
        for disk, saved in self._disks.items():
            call("cp", "-a", disk, saved)

    def reset(self, desk: Desk, machines: Sequence[Node]) -> None:
        """Boot these machines as they were after the set-up."""
        for node in [*self.machines.values()] * 2:  # one may have fenced another meanwhile
            node.cut_power()
            time.sleep(0.2)
        for node in self.machines.values():
            node.change_suite(self.plan.suite)
            node.hostname = node.name
            shutil.rmtree(node.folder / "work", ignore_errors=True)
        for disk, saved in self._disks.items():
            call("find", disk, "-mindepth", "1", "-delete")
            call("cp", "-aT", saved, disk)
        (self.work / "pdu/password").unlink(missing_ok=True)
        for node in machines:
            if desk.tool == "pcs":
                node.enable("pcsd.service")
            node.power_on()
        if not wait_until(self.is_served, 150, every_s=1):
            raise LabError("The services do not start.")
        if not desk.starts_at_boot:
            for node in self.cluster.nodes:
                node.run("rm /etc/systemd/system/multi-user.target.wants/{corosync,pacemaker}.service")
        self.settle()

    def is_served(self) -> bool:
        return all(client.is_up for client in self.cluster.clients.values())

    def list_active(self) -> list[Node]:
        """Return the machines on which Pacemaker runs."""
        return [
            self.machines[name] for name, now in self.recorder.now.items() if now and "pacemakerd" in now["daemons"]
        ]

    def settle(self, longest_s: float = 70) -> None:
        """Wait until fenced nodes are back and all controllers are at rest, if that comes in time."""

        def is_at_rest() -> bool:
            is_booting = any(one.is_about_to_boot for one in self.machines.values())
            return not is_booting and all(node.is_joined() for node in self.list_active())

        for _ in range(2):  # the controller also rests for a moment between two transitions
            time.sleep(3)
            if not wait_until(is_at_rest, longest_s, every_s=4):
                return

    def rotate_logs(self) -> None:
        """Empty the logs, and keep only one scheduler input, which shows the cluster at rest."""
        running = [node for node in self.machines.values() if node.pid]
        for node in running:
            node.run("rm -f /var/lib/pacemaker/pengine/*.bz2")
        running[0].run("crm_attribute --name cluster-recheck-interval --update 15min")
        time.sleep(4)
        for node in running:
            node.run(ROTATE)
