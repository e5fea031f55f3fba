"""An effect counts only inside of the footprint, and as far as the errors fit it."""

import pytest
from pcmklog.incidents.diagnosis.suspects.reach import list_hits

from pcmklog.incidents.failures.footprints import Need, list_absolute_paths
from pcmklog.model import Line
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.commands.effects import list_effects

NEEDS = [
    Need("agent", "/usr/lib/ocf/resource.d/acme/shop"),
    Need("parameter", "/srv/shop/data", "datadir"),
    Need("own", "/etc/shop"),
    Need("own", "/var/log/shop"),
    Need("storage", "/mnt/san/shop", "/srv/shop"),
    *(Need(part, "shop") for part in ("unit", "package", "account")),
]
DENIED = "cannot open /srv/shop/data/a.db: Permission denied"


@pytest.mark.parametrize(
    ("command", "error", "expected"),
    [
        ("chmod 644 /usr/lib/ocf/resource.d/acme/shop", "", "BREAKS"),
        ("chmod 750 /usr/lib/ocf/resource.d/acme/shop", "Permission denied", None),
        ("chown -R root /srv/shop", DENIED, "FITS"),
        ("chown -R shop:shop /srv/shop", DENIED, None),
        ("chmod 700 /srv", DENIED, "FITS"),
        ("chmod 755 /srv", DENIED, None),
        ("chmod 600 /srv/zoe/notes.txt", DENIED, None),
        ("chmod 600 /etc/shop/other.conf", DENIED, "TOUCHES"),
        ("mount -o remount,ro /mnt/san", "/srv/shop/data is not writable", "FITS"),
        ("mount -o remount,ro /mnt/backup", "/srv/shop/data is not writable", None),
        ("rm -rf /srv/shop/data", "", "BREAKS"),
        ("rm /var/log/shop/a.log.1", "", None),
        ("rm -rf /var/log/*", "open /var/log/shop/a.log: No such file or directory", "FITS"),
        ("fallocate -l 9G /srv/shop/dump", "No space left on device", "FITS"),
        ("fallocate -l 9G /srv/ops/dump", "No space left on device", None),
        ("systemctl mask shop", "", "BREAKS"),
        ("systemctl mask shop-backup", "", None),
        ("apt-get remove shop-server", "", "BREAKS"),
        ("apt-get remove shop-doc", "", None),
        ("userdel shop", "unknown user shop", "FITS"),
    ],
)
def test_strength_of_an_effect(command, error, expected):
    effects = list_effects(Activity(0.0, "a", "command", "", command, Line(1, 1)))
    needs = [*NEEDS, *(Need("error", path) for path in list_absolute_paths([error]))]
    assert next((one.strength.name for one in list_hits(effects, needs, [error])), None) == expected
