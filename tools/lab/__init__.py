"""Real Corosync and Pacemaker clusters on one machine; docs/contribute/lab.md tells how to use them.

A scenario (scenario.py) drives a Cluster (cluster.py) of Nodes (node.py). A container is namespaces over an overlay
of a Debian tree (trees.py). A run has network, mount and process namespaces of its own (runs.py), so its traffic has no
way out, and nothing of it is left when it ends. Logins and Ansible come from a further machine of the run
(workstation.py), and site/ adds what else happens on a day. guest/ has a second kind of node, with a kernel and disks.
"""

from tools.lab import services
from tools.lab.cluster import Cluster
from tools.lab.guest import resources, storage
from tools.lab.guest.cluster import GuestCluster
from tools.lab.node import Node
from tools.lab.setup import Setup
from tools.lab.truth import Truth

__all__ = ["Cluster", "GuestCluster", "Node", "Setup", "Truth", "resources", "services", "storage"]
