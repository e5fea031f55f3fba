"""The parsers of configuration and status take any bytes, tried on seeded random ones."""

from random import Random

import pytest

from pcmklog.parsers import config, status

PIECES = (b"totem {\n", b"}\n", b"<cib ", b'a="', b">", b"key: value\n", b"<!--", b"\0", b"\xff", b"#")


def draw_piece(random):
    return random.choice(PIECES) if random.random() < 0.5 else random.randbytes(random.randint(0, 8))


@pytest.mark.parametrize("name", ["corosync.conf", "cluster.conf", "cib.xml", "hosts", "localtime", "pacemaker"])
def test_parsers_of_configuration_and_status_take_any_bytes(name):
    random = Random(name)
    for length in range(31):
        data = b"".join(draw_piece(random) for _ in range(length))
        if parser := config.find_parser(f"node1/etc/{name}", data):
            assert all(setting.line >= 1 for setting in parser.settings(data).settings), data
        assert None not in status.find_snapshots(data.decode("utf-8", "replace").split("\n")), data
