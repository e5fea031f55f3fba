"""Columns of JSON lose their secrets and names value by value, and stay JSON."""

import json

import pytest

from pcmklog.analyze import answers
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.secrets.masking import HIDDEN

pytestmark = pytest.mark.slow

LOG = """\
Nov 22 07:00:00 erpdb1 corosync[60]:   [TOTEM ] A new membership (10.7.0.2:8) was formed. Members joined: 168230914
Nov 22 07:00:01 erpdb1 corosync[60]:   [KNET  ] link: host: 168230914 link: 0 is down
Nov 22 07:00:02 erpdb1 pacemaker-execd[82]: notice: web1_start_0[411] error output [ password=Winter25 ]
Nov 22 07:00:03 erpdb1 pacemaker-execd[82]: notice: web1_start_0[411] error output [ said "no" to password="a b" ]
"""


def fields(tmp_path, **options):
    (tmp_path / "messages").write_text(LOG)
    asked = answers([tmp_path / "messages"], **options).ask("select fields::varchar from events order by id")
    return [json.loads(row[0]) for answer in asked for batch in answer.batches for row in batch]


def test_a_password_at_the_end_of_a_field_is_hidden(tmp_path):
    *_, bare, quoted = fields(tmp_path)
    assert f"password={HIDDEN}" in bare.values()
    assert f'said "no" to password="{HIDDEN}"' in quoted.values()


def test_addresses_and_node_ids_in_fields_get_stand_ins(tmp_path):
    redacted = fields(tmp_path, redact=StandIns())
    assert "192.0.2.1" in repr(redacted[0])
    assert redacted[1]["host"] == str(0xC0000201 & 0x7FFFFFFF)
