"""What an ordinary busy server logs is no fault of the cluster, on a member as little as on a host beside it."""

import pytest

from tests.support.reports import analyze_briefly
from tests.support.stories import Line, story, write

BUSY = """
postfix/smtpd[2201]: NOQUEUE: reject: RCPT from unknown[203.0.113.9]: 550 5.1.1 <joe@example.com>: User unknown
postfix/smtp[2203]: 4F1A22: to=<ann@example.net>, status=deferred (connect to mx.example.net[203.0.113.7]:25: timed out)
postfix/qmgr[2199]: warning: connect to transport private/lmtp: Connection refused
dovecot: imap-login: Disconnected: Connection closed (auth failed, 3 attempts in 14 secs): user=<ann>
dovecot: lda(joe): Error: Mailbox INBOX not found: No such file or directory
nginx[1801]: 2026/11/22 10:00:05 [error] 1801#0: *7 open() "/srv/www/cib.xml" failed (2: No such file or directory)
nginx[1801]: /srv/www/favicon.ico not found: No such file or directory (2)
nginx[1801]: upstream requested a reset of the connection
httpd[1710]: [core:error] [pid 1710] [client 203.0.113.5:40512] AH00126: Invalid URI in request GET /../ HTTP/1.1
httpd[1710]: server reached MaxRequestWorkers setting, consider raising the MaxRequestWorkers setting
haproxy[1900]: Server web/app1 is DOWN, reason: Layer4 timeout, check duration: 2001ms. 1 active server left
haproxy[1900]: proxy web has no server available!
mysqld[1600]: Aborted connection 17 to db: 'shop' user: 'shop' host: 'web1' (Got timeout reading communication packets)
mysqld[1600]: Could not open /var/lib/mysql/relay.index: Permission denied
mysqld[1600]: Node 2 was shut down by sysadmin
postgres[1650]: FATAL:  the database system is starting up
postgres[1650]: LOG:  server process (PID 1777) was terminated by signal 9: Killed
postgres[1650]: LOG:  received fast shutdown request
postgres[1650]: ERROR:  relation "quorum" not found: SELECT 1
redis[1655]: Connection with replica 10.0.0.9:6379 lost.
redis[1655]: Lost connection to the CIB service [cache]
mongod[1656]: Election succeeded, assuming primary role
etcd[1657]: lost leader: quorum lost, blocking activity
rabbitmq[1658]: node rabbit@web2 down: connection_closed
keepalived_vrrp[1659]: (VI_1) Entering MASTER STATE
CRON[2301]: (root) CMD (/usr/local/bin/backup.sh)
CRON[2302]: (root) MAIL (mailed 1 byte of output but got status 0x004b)
backup.sh: rsync: connection unexpectedly closed (0 bytes received so far) [sender]
backup.sh: line 12: pcs: command not found
bash: command not found: pcs
bash: line 1: crm_mon: command not found
root: fork: retry: Resource temporarily unavailable
sshd[2401]: error: PAM: Authentication failure for illegal user admin from 203.0.113.66
sshd[2401]: fatal: Timeout before authentication for 203.0.113.66 port 50122
sshd[2402]: error: kex_exchange_identification: Connection closed by remote host
sshd[2403]: /etc/ssh/ssh_host_dsa_key not found: No such file or directory
sudo:     joe : command not found ; TTY=pts/0 ; PWD=/srv/joe ; USER=root ; COMMAND=pcs status
su[2405]: FAILED SU (to root) joe on pts/1
multipathd[901]: sdb: remaining active paths: 1
multipathd[901]: checker failed path 8:16 in map mpatha
multipathd[901]: 8:16: path wwid not found: ignoring
smartd[902]: Device: /dev/sda [SAT], SMART Usage Attribute: 194 Temperature_Celsius changed from 64 to 63
named[903]: client @0x7f 10.0.0.9#4021 (example.org): query failed (SERVFAIL) for example.org/IN/A
dhclient[904]: DHCPREQUEST on eth1 to 255.255.255.255 port 67
snmpd[905]: Connection from UDP: [10.0.0.5]:51234->[10.0.0.11]:161
zabbix_agentd[906]: active check configuration update from [10.0.0.5:10051] started to fail
docker[907]: level=error msg="Handler for POST returned error: No such container: web"
kubelet[908]: Process exited with status 1, restarting
java[909]: WARN: A processor failed, forming new configuration.
app[910]: Could not connect to attrd: Connection refused
app[910]: Another instance is already running: time reset 12.0 s
kernel: device eth0 entered promiscuous mode
kernel: audit: type=1400 audit(1795334400.123:77): apparmor="STATUS" operation="profile_replace" name="ntpd"
kernel: TCP: request_sock_TCP: Possible SYN flooding on port 443. Sending cookies.  Check SNMP counters.
kernel: nf_conntrack: nf_conntrack: table full, dropping packet
systemd[1]: Started Session 42 of User joe.
systemd[1]: logrotate.service: Succeeded.
systemd[1]: Starting Cleanup of Temporary Directories...
systemd[1]: myapp.service: Main process exited, code=exited, status=1/FAILURE
systemd[1]: myapp.service: Failed with result 'exit-code'.
systemd[1]: Failed to start My application.
"""
LINES = BUSY.strip().splitlines()
MEMBER, OUTSIDER = 1, 7


def graves(folder):
    return {
        f["title"] for f in analyze_briefly([folder])["findings"] if f["severity"] in ("critical", "error", "warning")
    }


@pytest.mark.slow
@pytest.mark.parametrize("host", [MEMBER, OUTSIDER], ids=["on a member", "on a host beside it"])
def test_nothing_is_found_in_the_log_of_a_busy_server(host, tmp_path):
    busy = [Line(30 + number, host, text) for number, text in enumerate(LINES)]
    write(tmp_path, [*story("corosync3"), *busy])
    assert graves(tmp_path) == set()
