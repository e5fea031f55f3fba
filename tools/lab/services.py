"""Real services. Each function sets up the nodes, and returns the resource in crmsh's syntax for Cluster.configure."""

import os

from tools.lab import network
from tools.lab.cluster import Cluster
from tools.lab.machine import FILES
from tools.lab.node import Node
from tools.lab.trees import SUITES, get_tree

OPERATIONS = "op monitor interval=10s timeout=60s op start timeout=100s op stop timeout=100s"
POSTGRES_SETTINGS = "listen_addresses = '*'\nshared_buffers = 16MB\nwal_keep_size = 32MB\n"
POSTGRES_ACCESS = "host all all 10.20.0.0/24 trust\nhost replication all 10.20.0.0/24 trust\n"
MARIADB_SETTINGS = """[mysqld]
bind-address=0.0.0.0
skip-name-resolve
log_warnings=1
innodb_log_file_size=8M
innodb_use_native_aio=0
log_error=/var/log/mysql/error.log
"""


def address(name: str, number: int) -> str:
    """The address 10.20.0.NUMBER on eth0."""
    parameters = f"ip={network.get_address(number)} cidr_netmask=24 nic=eth0"
    return f"primitive {name} ocf:heartbeat:IPaddr2 params {parameters} {OPERATIONS}"


def unit(name: str, unit_name: str) -> str:
    """Any service of systemd."""
    return f"primitive {name} systemd:{unit_name} {OPERATIONS}"


def ping(name: str = "ping") -> str:
    """The clone NAME-clone, which sets the attribute pingd to 1000 while the gateway answers."""
    parameters = f"host_list={network.get_address(network.GATEWAY_NUMBER)} multiplier=1000 dampen=5s"
    return f"primitive {name} ocf:pacemaker:ping params {parameters} {OPERATIONS}\nclone {name}-clone {name}"


def filesystem(cluster: Cluster, name: str, directory: str, parameters: str = "") -> str:
    """The folder /mnt/san/NAME of the shared disk, mounted by bind."""
    for node in cluster.nodes:
        node.run(f"mkdir -p {directory} /mnt/san/{name}")
    return (
        f"primitive {name} ocf:heartbeat:Filesystem"
        f" params device=/mnt/san/{name} directory={directory} fstype=none options=bind {parameters}"
        " op monitor interval=20s timeout=40s op start timeout=60s op stop timeout=30s"
    )


def nginx(name: str, *, ocf: bool = False) -> str:
    """The web server nginx on port 80, as a unit or with its agent."""
    if ocf:
        return f"primitive {name} ocf:heartbeat:nginx params configfile=/etc/nginx/nginx.conf {OPERATIONS}"
    return unit(name, "nginx")


def apache(cluster: Cluster, name: str, *, ocf: bool = True) -> str:
    """Apache on port 80, with its agent or as a unit."""
    for node in cluster.nodes:
        node.write("/etc/apache2/conf-enabled/name.conf", f"ServerName {node.name}\n")
    if ocf:
        parameters = 'configfile=/etc/apache2/apache2.conf statusurl="http://127.0.0.1/server-status"'
        return f"primitive {name} ocf:heartbeat:apache params {parameters} {OPERATIONS}"
    return unit(name, "apache2")


def haproxy(cluster: Cluster, name: str, port: int = 80) -> str:
    """HAProxy as a unit, which answers by itself."""
    frontend = f"\nfrontend www\n\tbind :{port}\n\thttp-request return status 200\n"
    for node in cluster.nodes:
        node.write("/etc/haproxy/haproxy.cfg", frontend, append=True)
    return unit(name, "haproxy")


def redis(cluster: Cluster, name: str) -> str:
    """Redis on port 6379, as a unit."""
    for node in cluster.nodes:
        node.run("sed -i 's/^bind .*/bind 0.0.0.0/; s/^protected-mode .*/protected-mode no/' /etc/redis/redis.conf")
    return unit(name, "redis-server")


def mariadb(cluster: Cluster, name: str, disk: str, directory: str) -> str:
    """MariaDB on port 3306, with its data in DIRECTORY/data on the resource filesystem(disk, directory)."""
    for node in cluster.nodes:
        node.write("/etc/mysql/mariadb.conf.d/90-ha.cnf", MARIADB_SETTINGS)
        node.run("install -d -o mysql -g adm /var/log/mysql")
    cluster.nodes[0].run(f"mariadb-install-db --user=mysql --datadir=/mnt/san/{disk}/data --skip-test-db")
    return (
        f"primitive {name} ocf:heartbeat:mysql params binary=/usr/sbin/mariadbd client_binary=mariadb"
        f" config=/etc/mysql/my.cnf datadir={directory}/data pid=/run/mysqld/mysqld.pid"
        f" socket=/run/mysqld/mysqld.sock log=/var/log/mysql/error.log {OPERATIONS}"
    )


def postgres(cluster: Cluster, name: str, disk: str, directory: str) -> str:
    """PostgreSQL on port 5432, with its data in DIRECTORY/data on the resource filesystem(disk, directory)."""
    create_database(cluster, f"/mnt/san/{disk}/data")
    return f"{define_pgsql(cluster, name, directory + '/data')} {OPERATIONS}"


def postgres_replicated(cluster: Cluster, name: str, address_name: str, number: int) -> str:
    """The promotable clone NAME-clone with its data in /var/lib/postgresql/ha, and the address of its primary."""
    data, programs = "/var/lib/postgresql/ha", find_postgres_programs(cluster)
    first, *others = cluster.nodes
    create_database(cluster, data)
    first.run(f"runuser -u postgres -- {programs}/pg_ctl -D {data} -l /dev/null -w start")
    for node in others:
        node.run(f"runuser -u postgres -- {programs}/pg_basebackup -N -c fast -h {first.address} -D {data}")
    first.run(f"runuser -u postgres -- {programs}/pg_ctl -D {data} -w stop")
    role = SUITES["suite"][cluster.setup.suite]["promoted"]
    primitive = (
        f'{define_pgsql(cluster, name, data)} rep_mode=async node_list="{" ".join(cluster.setup.nodes)}"'
        f" master_ip={network.get_address(number)} tmpdir=/var/lib/postgresql/tmp restore_command=false"
        f" xlog_check_count=1 {OPERATIONS} op monitor interval=9s role={role} timeout=60s"
        " op promote timeout=120s op demote timeout=120s op notify timeout=90s"
    )
    lines = [
        primitive,
        f"clone {name}-clone {name} meta promotable=true notify=true",
        address(address_name, number),
        f"colocation {address_name}-with-primary inf: {address_name} {name}-clone:{role}",
        f"order promote-then-{address_name} Mandatory: {name}-clone:promote {address_name}:start symmetrical=false",
    ]
    return "\n".join(lines)


def find_postgres_programs(cluster: Cluster) -> str:
    """Return the folder of pg_ctl, which has the release in its name."""
    (release,) = (get_tree(cluster.setup.suite) / "usr/lib/postgresql").iterdir()
    return f"/usr/lib/postgresql/{release.name}/bin"


def create_database(cluster: Cluster, data: str) -> None:
    """Make a small PostgreSQL instance on the first node."""
    node = cluster.nodes[0]
    node.run(f"install -d -o postgres -g postgres -m 700 {data}")
    node.run(f"runuser -u postgres -- {find_postgres_programs(cluster)}/initdb -N -A trust --wal-segsize=4 -D {data}")
    node.write(f"{data}/postgresql.conf", POSTGRES_SETTINGS + "log_line_prefix = '%m [%p] %q%u@%d '\n", append=True)
    node.write(f"{data}/pg_hba.conf", POSTGRES_ACCESS, append=True)


def define_pgsql(cluster: Cluster, name: str, data: str) -> str:
    """Return the beginning of a resource of the agent pgsql."""
    programs = find_postgres_programs(cluster)
    return (
        f"primitive {name} ocf:heartbeat:pgsql params pgctl={programs}/pg_ctl psql={programs}/psql"
        f" pgdata={data} logfile=/var/log/postgresql/postgresql-ha.log"
    )


def remote_node(cluster: Cluster, host: Node) -> str:
    """Pacemaker Remote on a host, whose logs the collector "tar" then packs with those of the nodes."""
    key = os.urandom(64).hex()
    for node in (*cluster.nodes, host):
        node.write("/etc/pacemaker/authkey", key)
        node.run("chown root:haclient /etc/pacemaker/authkey; chmod 640 /etc/pacemaker/authkey")
    host.run("systemctl enable --now pacemaker_remote")
    cluster.remote_nodes.append(host)
    return f"primitive {host.name} ocf:pacemaker:remote params server={host.address} op monitor interval=20s"


def install_agent(cluster: Cluster, name: str, *, start: str = ":", stop: str = ":", parameter: str = "") -> str:
    """Give all nodes an agent of the site whose start and stop run these shell commands, and return its name."""
    text = (FILES / "site-agent.sh").read_text()
    described = f'<parameter name="{parameter}"><shortdesc lang="en"/><content type="string"/></parameter>'
    values = {"NAME": name, "START": start, "STOP": stop, "PARAMETERS": described if parameter else ""}
    for hole, value in values.items():
        text = text.replace(f"@{hole}@", value)
    for node in (*cluster.nodes, *cluster.remote_nodes):
        node.write(f"/usr/lib/ocf/resource.d/site/{name}", text, executable=True)
    return f"ocf:site:{name}"


def mount_at_boot(cluster: Cluster, directory: str) -> None:
    """Give each node a mount of its own in fstab, with `nofail`: systemd orders no service against such a one."""
    for node in cluster.nodes:
        node.write("/etc/fstab", f"/mnt/san/{node.name} {directory} none bind,nofail 0 0\n", append=True)
        node.run(f"mkdir -p {directory} /mnt/san/{node.name}; systemctl daemon-reload; mount {directory}")


def delay_start(node: Node, unit_name: str, seconds: int) -> None:
    """Make the next starts of a service slow."""
    text = f"[Service]\nExecStartPre=+/bin/sleep {seconds}\n"  # "+": a unit may allow only its own programs
    node.write(f"/etc/systemd/system/{unit_name}.service.d/slow.conf", text)


def delay_postgres_start(cluster: Cluster, data: str, slow_node: Node, seconds: int) -> None:
    """Make PostgreSQL wait silently for the passphrase of its TLS key whenever it starts on one node."""
    for node in cluster.nodes:
        delay = seconds if node is slow_node else 0
        node.write("/usr/local/bin/fetch-passphrase", f"#!/bin/sh\nsleep {delay}\necho example\n", executable=True)
    first = cluster.nodes[0]
    first.run(
        "runuser -u postgres -- openssl req -x509 -newkey rsa:2048 -subj /CN=database -passout pass:example"
        f" -keyout {data}/server.key -out {data}/server.crt"
    )
    settings = "ssl = on\nssl_passphrase_command = '/usr/local/bin/fetch-passphrase'\n"
    first.write(f"{data}/postgresql.conf", settings, append=True)
