"""An effect counts only inside of the footprint, and as far as the errors fit it."""

from dataclasses import replace

import pytest

from pcmklog.incidents.causes.judging.reach import find_hit
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Success
from tests.incidents.diagnosis.trials import fail, judge, run, set_value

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
    hit = find_hit(run(500, command)[0], fail(error, has_spoken=False))
    assert (hit.strength.name if hit and hit.strength else None) == expected


def test_an_edit_that_only_precedes_the_failure_is_no_cause_even_if_the_failure_ends_after_it_is_undone():
    edit, undo = run(500, "sed -i s/red/blue/ /etc/shop/shop.conf"), run(1100, "sed -i s/blue/red/ /etc/shop/shop.conf")
    assert judge(fail("gave up"), edit) == ["candidate"]
    assert judge(fail("gave up", Success(1200, "n2")), edit, undo)[0] == "candidate"


@pytest.mark.parametrize("command", ["zip -r /tmp/a.zip /etc/shop", "restic backup /etc/shop", "frob /etc/shop/x.conf"])
def test_a_command_that_reads_or_only_names_a_path_is_no_cause(command):
    assert judge(fail("cannot parse /etc/shop/x.conf", Success(1200, "n2")), run(990, command)) != ["cause"]


@pytest.mark.parametrize(
    ("error", "role"), [("Unable to connect/login to fencing device", "cause"), ("gave up", "candidate")]
)
def test_a_new_password_explains_only_a_failed_login(error, role):
    assert judge(fail(error), set_value(900, "password", "old-secret", "new-secret")) == [role]


@pytest.mark.parametrize(
    ("command", "kind"),
    [("ip addr flush dev eth0", "addresses-flushed"), ("systemctl restart networking", "network-restarted")],
)
def test_a_flush_of_addresses_is_no_restart_of_the_network(command, kind):
    harm = replace(fail("", has_spoken=False), kind="run", needs=(Need("carrier", "eth0"),))
    hits = filter(None, (find_hit(change, harm) for change in run(500, command)))
    assert [(hit.change.kind, hit.strength.name) for hit in hits] == [(kind, "FITS")]


DIGEST = "Digest does not match. Check crypto key and configuration."
FORBIDDEN = "AH01630: client denied by server configuration: /var/www/html/server-status"


@pytest.mark.parametrize(
    ("substitution", "error", "role"),
    [
        ("s/sha256/sha384/", DIGEST, "cause"),
        ("s/aes256/none/", DIGEST, "cause"),
        ("s/3000/5000/", DIGEST, "candidate"),
        ("s/sha256/sha384/", "gave up", "candidate"),
        ("'s/Require local/Require ip 192.0.2.9/'", FORBIDDEN, "cause"),
        ("'s/Timeout 300/Timeout 60/'", FORBIDDEN, "candidate"),
    ],
)
def test_an_edit_is_the_cause_only_if_the_edited_setting_is_known_to_give_the_error(substitution, error, role):
    assert judge(fail(error), run(500, f"sed -i {substitution} /etc/shop/shop.conf")) == [role]


@pytest.mark.parametrize(
    ("error", "role"),
    [
        ("shop: error while loading shared libraries: libssl.so.3: failed to map segment from shared object", "cause"),
        ("shop: error while loading shared libraries: libssl.so.3: invalid ELF header", "candidate"),
    ],
)
def test_a_drop_in_explains_a_library_that_could_not_be_mapped(error, role):
    assert judge(fail(error), run(500, "cp /root/a.conf /etc/systemd/system/shop.service.d/a.conf")) == [role]


@pytest.mark.parametrize(
    "error",
    [
        "shop.service - Shop skipped, unmet condition check ConditionFileIsExecutable=/usr/sbin/shop",
        "Shop was skipped because of an unmet condition check (ConditionFileIsExecutable=/usr/sbin/shop).",
        "Shop was skipped because of a failed condition check (ConditionFileIsExecutable=/usr/sbin/shop).",
    ],
)
def test_an_unmet_condition_of_the_unit_confirms_that_its_program_was_closed(error):
    harm = fail(error, needs=[Need("program", "/usr/sbin/shop")])
    assert judge(harm, run(500, "chmod 600 /usr/sbin/shop")) == ["cause"]
    assert judge(harm, run(500, "chmod 600 /usr/sbin/other")) == ["not needed"]
