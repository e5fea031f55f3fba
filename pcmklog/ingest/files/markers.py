"""Define the words that later stages search for, so that each chunk can be marked with those that it has.

The scanner finds them by the way, and notes for each block which of them it has: a stage unpacks only the blocks that
have something for it.
"""

from collections.abc import Iterator
from enum import IntFlag
from itertools import chain

from pcmklog.common.lazy_regex import compile_lazily


class Marker(IntFlag):
    """What a chunk of text may contain."""

    SECRET = 1
    EDIT = 2
    COMMAND = 4
    STATUS = 8  # output of a command between the lines of a log
    CONFIG = 16  # configuration between them
    CHANGE = 32  # by a tool of configuration management, or a shell that logs its commands
    LOGIN = 64
    AUDIT = 128
    RESET = 1024  # a run of NUL bytes


ALL_MARKERS = Marker.SECRET | Marker.EDIT | Marker.COMMAND | Marker.CHANGE | Marker.LOGIN | Marker.AUDIT
NEW_EDITS = tuple(how + b"/cib/configuration" for how in (b"+  ", b"++ ", b"+~ ", b"-- "))
OLD_EDITS = (b"cib:diff: +", b"cib:diff+ ")
"""How the CIB's daemon logs a change of the configuration: since Pacemaker 1.1.12, and before."""
COMMANDS = (b"COMMAND=", b"type=USER_CMD", b"Invoked: ", b"crm(live")
COMMAND_WORDS = (*COMMANDS, b"(sudo:session): session closed", b"(sudo-")
"""In the lines that log a command, or the end of its session."""
TOOL_WORDS = (
    b"Invoked with ", b"/Stage[", b"Executing state ", b"Executing command ", b"] action ", b"util.py[DEBUG]: ",
    b"subp.py[DEBUG]: ", b"HISTORY: PID=", b"HISTORY (TRUNCATED): PID=",
)  # fmt: skip
"""Of Ansible, Puppet, Salt, Chef, cloud-init and bash; `state/host/changes` reads these and the next two kinds."""
LOGIN_WORDS = (
    b"Accepted password for root ", b"publickey for root ", b"/pam for root from", b"-mic for root ",
    b"-keyex for root ", b"hostbased for root ", b"Disconnected from user root ",
    b"ROOT LOGIN ", b" of user root.", b" of user 'root'",
    b"sshd:session): session closed for user root", b"login:session): session closed for user root",
    b"su:session): session opened for user root", b"su-l:session): session opened for user root",
    b"su:session): session closed for user root", b"su-l:session): session closed for user root",
    b" on pts/", b" on /dev/pts/", b" on tty", b": + /dev/pts/", b": + pts/",
)  # fmt: skip
AUDIT_WORDS = (
    b" argc=", b" item=0 ", b"USER_CMD ", b"ADD_USER ", b"DEL_USER ", b"ADD_GROUP ", b"DEL_GROUP ", b"_MGMT ",
    b"_CHAUTHTOK ", b"ACCT_LOCK ", b"ACCT_UNLOCK ",
    *(b"type=%d " % number for number in (1102, 1108, 1114, 1115, 1116, 1117, 1123, 1132, 1133, 1135, 1136)),
)  # fmt: skip
BEFORE_USERS = ("invalid user ", "illegal user ", "about user ", "failed for user ", "denied for user ", ' acct="')
"""In failed logins, whose user name may be a password.  An attack on sshd causes millions of these lines."""
ORDINARY_USER = r"""["']?[a-z\d_.-]++(?:'@|["',]*+(?!\S))"""
# What stands beside secrets in any case; what stands in very many lines of cluster logs is not among it.
BESIDE_SECRETS = (
    "com2sec", "inguser", "sink ", "radius", "tacacs", "kinit", "ldap", "redis-cli", "openssl", "rabbitmq", "thin:",
    "logon ", "login with", "login as", "identified ", "kennwort", "contrase", "akia", "glpat-", "eyj", "bearer ",
    "psk", "authtok", ":::", ":*:", "snmp", "zip -", "7z", "pk12", "stonith -", "stonith_host", "trapsess", "kadmin",
    "ipa-", "suseconnect", "lftp", "vault ", "db2 ", "sapcontrol", "saphostctrl", "hdbuserstore", "etcdctl",
    "sapgenpse", "dbmcli", "repmcli", "hexadecimal_kg", "hexadecimal-kg", "fence_aws -", "fence_aliyun -", "vpc_net -",
    "sqlplus", "rman ", "expdp", "impdp", "dgmgrl", "brconnect", "net ads", "net rpc", "net use", "smbclient",
    "rpcclient", "wbinfo", "rdp ", "cmdkey", "radtest", "clustercheck", "check_http", "ssh-keygen", "<<<", "assword:",
    "-setcookie", "preventiontoken", "session-id", "jsession", "phpsess", "wep_key", "presharedkey", "activation-key",
    "authentication-key", "digest-key", "isakmp", "authentication text", "authkey", "auth-pass", "encrypt-pass",
    "stats auth", "sst_auth", ":ommysql:", ":ompgsql:", "securestring", "usmuser", "proxy -v", ":587", ":465",
    "]:25", "~*", "iscsi:", ".auth(", '"tokens"', "=s:", "grub.", "hooks.slack", "passw", "pass-", "passphrase",
    "passcode", "pass=", "pass:", "pwd=", "secret", "credential", "community", "api_key", "api-key", "apikey",
    "access_key", "accesskey", "accountkey", "account_key", "private_key", "shared_key", "enc_key", "encryption_key",
    "auth_key", "auth_pass", "session_key", "hmac", "token=", "_token", "-token", "authorization", "cookie:",
    "bindpw", "rootpw", "auth=", "pre-shared", "://", 'pass"', "pass'", "requirepass", "masterauth", "sig=",
    "--base64", " sha1 ", " md5 ", " -p", "'-p", '"-p', "\tkey:", " key:", "\nkey:", "totem.key", "-u ", "--user",
    "ghp_", "hacluster:", "full-tokenid", "_pw ", "-pw ", "mot de passe", "wachtwoord", "senha", "has\u0142o", "heslo",
    "senord", "salasana", "adgangskode", "\u0430\u0440\u043e\u043b\u044c", "密码", "密碼", "パスワード", "비밀번호",
    "?key=", "&key=", "sid=", "session=", "ticket=", "?code=", "&code=", "jwt=", "samlre", "signature=", "@tcp(",
    "@unix(", '"auth" ', "proctitle", " argc=", " data=", "cookie=", "crypt(", "scram-sha", " cmd=", "%3d", "%22",
    "valkey-cli", "primaryauth", "args beginning with", ">>> '", "setuser", "user declaration", "pass[", "pw[", "pwd[",
    "token[", "token_", "_key[", "pasw", "pssw", "smtp", "mail.", "relay.",
    "dhhc-1:", "nvmetlskey-", "securitykey", "--security-", "sedutil-cli", "create s3 ", "alias set ", "load-key",
    "-pin ", "-pin=", "_pin=", "creds", "regcode", "-cookie", "keyctl ", "iscsistart", "mosquitto_", "-y hmac-",
    "nvme connect", "nvme discover", "ipmitool", "createuser ", " on >", " off >", ":5432:", ":5433:", ":6432:",
    *BEFORE_USERS, "failed login", "failed su ",
    "%40", ":\\/\\/", "proxy=", 'key":', "_key: ", "_key = ", ".key=", ".key = ", "stdin=", "pgpass", "private key-",
)  # fmt: skip
ABOVE_SECRETS = (
    "value>", "value:", ": |", ": >", "debug: sent:", "key block-", "private-lines: ", "password\n", "password:\n",
    "ied by\n",
)  # fmt: skip
"""Where a secret stands below its name: on the lower of the two lines, or at the end of the upper one."""
HARMLESS = (b"s authenticated (", b'd  " op-secure-', b'd " op-secure-', b"d  \n")
"""Behind "credential" whenever libqb connects, and behind "passw" in each operation that the CIB has or gets."""
BEFORE_COMMANDS = (b"; COMMAND=", b") CMD (", b": HISTORY: ", b" _raw_params=", b"xecuting: ", b"ing command: ")
"""In the lines of sudo, cron, bash, Ansible and scripts that log what they run; any argument may be a password."""
CAPITALS = (*BEFORE_COMMANDS, b"_KEY=")
"""Beside secrets only in this spelling: in lower case the last is in each operation that the CIB gets."""
EXACT = (
    dict.fromkeys((*NEW_EDITS, *OLD_EDITS), Marker.EDIT)
    | dict.fromkeys(COMMAND_WORDS, Marker.COMMAND)
    | dict.fromkeys(TOOL_WORDS, Marker.CHANGE)
    | dict.fromkeys(LOGIN_WORDS, Marker.LOGIN)
    | dict.fromkeys(AUDIT_WORDS, Marker.AUDIT)
    | dict.fromkeys(CAPITALS, Marker.SECRET)
)
CASELESS = tuple(word.encode() for word in chain(BESIDE_SECRETS, ABOVE_SECRETS))
SECRET_WORDS = (*CAPITALS, *CASELESS)
"""The last of all words."""
REPEATED = range(len(EXACT), len(EXACT) + len(BESIDE_SECRETS) - 1)
"""Numbers of those that tell nothing new in a line that was there before; a private key stands on the next lines."""
MARKER_BITS = tuple(map(int, (*EXACT.values(), *(Marker.SECRET for _ in CASELESS))))
PIDS_AND_TIMES = compile_lazily(rb"\[\d+\]|\d\d:\d\d:\d\d(?:\.\d+)?")  # processes and times in front of equal texts
PIECE_BYTES = 1 << 16  # bytes of a text for which markers are told
CONTEXT_BYTES = 60  # bytes of a line up to a word that tell whether it was seen
MAX_LINE_BYTES = 1 << 16
MAX_SEEN_LINES = 10_000


def find_offsets(text: bytes, word: bytes, begin: int = 0, end: int | None = None) -> Iterator[int]:
    """Yield the offsets of a word in a text, or in a range of it."""
    place = text.find(word, begin, end)
    while place >= 0:
        yield place
        place = text.find(word, place + 1, end)


class SeenLines:
    """Lines with one of the words: the same command is logged again and again, with another time and process."""

    def __init__(self) -> None:
        self._texts: set[bytes] = set()

    def is_new(self, text: bytes, end: int) -> bool:
        """Return whether no line before had the same around the word that ends there."""
        begin = max(text.rfind(b"\n", 0, end - 1) + 1, end - CONTEXT_BYTES)
        stop = text.find(b"\n", end - 1, begin + MAX_LINE_BYTES)
        rest = text[begin : begin + MAX_LINE_BYTES if stop < 0 else stop]
        if rest in self._texts:
            return False
        alike = PIDS_AND_TIMES.sub(b"", rest[: end - begin]) + rest[end - begin :]
        if len(self._texts) > MAX_SEEN_LINES:
            self._texts.clear()
        is_new = alike not in self._texts
        self._texts.update((rest, alike))
        return is_new
