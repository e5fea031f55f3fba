"""Parse the names of resources and of their operations as logs and status output write them."""

from pcmklog.common.lazy_regex import compile_lazily

KINDS_OF_SERVICE = ("", "vm", "ct", "pvevm", "service")
"""What Proxmox HA and rgmanager put before a name, which may be a number."""
OPERATION_KEY = compile_lazily(
    r"(.+?)_(?:last_failure|(?:pre|post)_(notify)_[a-z]+|(migrate_to|migrate_from|[a-z-]+))_\d+"
)
# fail-count-RESOURCE[:INSTANCE][#OPERATION_INTERVAL]; releases before 1.1.17 have no operation.
FAILURE_ATTRIBUTE = compile_lazily(r"(fail-count|last-failure)-([^#:]+)(?::\d+)?(?:#.+)?")


def strip_instance(name: str) -> str:
    """Return the name of a resource without the number of a clone's instance.

    >>> [strip_instance(name) for name in ("db:1", "db", "vm:100", "service:web")]
    ['db', 'db', 'vm:100', 'service:web']
    """
    resource, _, number = name.rpartition(":")
    return resource if number.isdigit() and resource not in KINDS_OF_SERVICE else name


def parse_operation_key(key: str) -> tuple[str, str]:
    """Return the resource and the task in the key of an operation, each empty where the key has none.

    In SQL, the table `resource_operation` has both.

    >>> [parse_operation_key(key) for key in ("my_db_monitor_10000", "vm_migrate_to_0", "db:1_pre_notify_stop_0")]
    [('my_db', 'monitor'), ('vm', 'migrate_to'), ('db:1', 'notify')]
    >>> parse_operation_key("db_last_failure_0"), parse_operation_key("db")
    (('db', ''), ('', ''))
    """
    found = OPERATION_KEY.fullmatch(key)
    return (found[1], found[2] or found[3] or "") if found else ("", "")
