"""Services' logs in their default formats are read with their time and level.  The messages are made up."""

from math import inf

import pytest

from pcmklog.ingest.shapes.records import split_after_timestamp
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.logs.service_logs import find_service_logs
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

# Each was logged at 13:00:05 on a node in +01:00.
FORMATS = {
    "tomcat": ("error", "25-Dec-2026 13:00:05.123 SEVERE [main] org.apache.catalina.core.StandardServer.await no port"),
    "mongodb": (
        "error",
        '{"t":{"$date":"2026-12-25T13:00:05.123+01:00"},"s":"E",  "msg":"Cannot listen","attr":{"error":"no port"}}',
    ),
    "samba": ("", "[2026/12/25 13:00:05.123456,  0] ../../source3/smbd/server.c:1746(main)\n  no port"),
    "zabbix": ("", "  6728:20261225:130005.123 no port"),
    "mosquitto": ("error", "1798200005: Error: no port"),
    "nagios": ("error", "[1798200005] Error: no port"),
    "icinga2": ("crit", "[2026-12-25 13:00:05 +0100] critical/TcpSocket: no port"),
    "libvirt": ("error", "2026-12-25 12:00:05.123+0000: 11230: error : virNetSocketNew:180 : no port"),
    "ganesha": (
        "crit",
        "25/12/2026 13:00:05 : epoch 6ade5daf : n1 : ganesha.nfsd-11[main] nfs_start :NFS STARTUP :CRIT :no port",
    ),
    "glusterfs": ("error", "[2026-12-25 12:00:05.123456 +0000] E [MSGID: 106243] [glusterd.c:1693:init] no port"),
    "websphere": ("error", "[12/25/26 13:00:05:123 CET] 00000001 WsServerImpl  E   WSVR0009E: no port"),
    "weblogic": ("error", "<Dec 25, 2026 1:00:05 PM CET> <Error> <Server> <BEA-002606> <no port>"),
    "mqm": ("", "12/25/26 13:00:05 - Process(1234.1) User(mqm) Program(amqzmuc0)\n   Host(n1)\n\nAMQ9218E: no port"),
    "cassandra": ("error", "ERROR [main] 2026-12-25 13:00:05,123 CassandraDaemon.java:803 - no port"),
    "elasticsearch": ("error", "[2026-12-25T13:00:05,123][ERROR][o.e.b.Bootstrap          ] [n1] no port"),
    "activemq": ("error", "2026-12-25 13:00:05,123 | ERROR | no port | org.apache.activemq.broker.Broker | main"),
    "squid": ("crit", "2026/12/25 13:00:05 kid1| FATAL: no port"),
    "rabbitmq": ("error", "2026-12-25 13:00:05.123456+01:00 [error] <0.132.0> no port"),
    "mssql": ("error", "2026-12-25 13:00:05.12 Server      Error: 17058, no port"),
    "asterisk": ("error", "[Dec 25 13:00:05] ERROR[566] chan_sip.c: no port"),
    "freeswitch": ("crit", "2026-12-25 13:00:05.123456 82.43% [CRIT] sofia.c:2889 no port"),
    "grafana": ("error", 't=2026-12-25T13:00:05+0100 lvl=eror msg="no port" logger=server'),
    "exim": ("", "2026-12-25 13:00:05 no port"),
    "lighttpd": ("", "2026-12-25 13:00:05: (network.c.464) no port"),
    "proftpd": ("", "2026-12-25 13:00:05,123 n1 proftpd[25891] localhost: no port"),
    "stunnel": ("error", "2026.12.25 13:00:05 LOG3[28228:140093368055552]: no port"),
    "monit": ("error", "[CET Dec 25 13:00:05] error    : no port"),
    "redis": ("", "612:M 25 Dec 13:00:05.101 # no port"),
    "pgzone": ("crit", "2026-12-25 20:00:05.101 HKT [9] FATAL:  no port"),
    "pgprefix": ("crit", "< 2026-12-25 12:00:05.101 UTC > FATAL:  no port"),
    "pgde": ("crit", "2026-12-25 13:00:05.101 CET [9] PANIK:  no port"),
    "pgru": ("error", "2026-12-25 13:00:05.101 CET [9] ОШИБКА:  no port"),
    "pgzh": ("crit", "2026-12-25 13:00:05.101 CET [9] 致命错误:  no port"),
    "german": ("error", "25-Dez-2026 13:00:05 FEHLER no port"),
    "nsd": ("error", "[2026-12-25 13:00:05.123] nsd[160800]: error: no port 53"),
}


@pytest.fixture(scope="module")
def lines(tmp_path_factory):
    files = {f"n1/var/log/{name}/{name}.log": f"{text}\n" * 3 for name, (_, text) in FORMATS.items()}
    store = loaded(tmp_path_factory.mktemp("bundle"), NODES | files)
    return {
        name: [line for log in find_service_logs(store) if name in log.source.path for line in log.read(store, 0, inf)]
        or [line for line in read_lines(store, None, 0, inf) if name in line.file]
        for name in FORMATS
    }


@pytest.mark.parametrize("name", FORMATS)
def test_time_level_and_message(lines, name):
    line = lines[name][-1]
    assert (int(line.ts - NOON), line.node, line.level, line.program) == (5, "n1", FORMATS[name][0], name)
    assert "no port" in line.message


@pytest.mark.parametrize(
    "line",
    [
        '2026-12-25 12:00:05.417 UTC,"a,b",,268,,67c57d22.68c5,2,,2026-12-25 12:00:05 UTC,,0,PANIC,42501,"no ""x""",,,',
        '{"timestamp":"2026-12-25 12:00:05.417 UTC","pid":268,"error_severity":"PANIC","message":"no \\"x\\""}',
        '2026-12-25 12:00:05\tPANIC\t268\tno "x"',
    ],
    ids=["csvlog", "jsonlog", "tabs"],
)
def test_process_level_and_message_come_from_their_fields(line):
    assert split_after_timestamp(line, find_timestamp(line, NOON), "")[1:4] == (268, "crit", 'no "x"')


@pytest.mark.parametrize(
    "message",
    ["user anna saw ERROR 5", "GET /ERROR/index", "a socket error: none", 'ran "ERROR: x"', "I am up", "no.error: x y"],
)
def test_a_word_of_the_message_is_no_level(message):
    line = f"2026-12-25 13:00:05 {message}"
    assert split_after_timestamp(line, find_timestamp(line, NOON), "")[2:4] == ("", message)
