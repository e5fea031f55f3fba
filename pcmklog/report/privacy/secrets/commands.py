"""Secrets in command lines: what options and places mean differs from program to program."""

from pcmklog.report.privacy.secrets.patterns import (
    FOLLOWS,
    NO_QUOTES,
    SecretPattern,
    is_harmless_argument,
    is_prose_word,
    is_unlike_password,
    make_secret_pattern,
)

SWITCHES = r"(?>(?:-{1,2}(?:\d|salt[ =]\S+|\w[ =]\S+|\w[\w-]*)\s+)*)"
OPERAND = r"(?:[^\s-]\S*\s+)"
ACCESS_KEYS = (
    rf"remote\s+c(?:reate)?\s+s3\s+{OPERAND}{{4}}",
    rf"\b(?:alias\s+set|config\s+host\s+add)\s+{OPERAND}https?://\S+\s+",
)
"""What precedes the access key and the secret key of an object store, for LINSTOR and for the client of MinIO."""
LOGIN_CLIENTS = ("docker", "podman", "buildah", "skopeo", "nerdctl", "helm", "oc", "az", "cf", "ibmcloud")
PREFIXED_KEY = r"(?P<bare>(?-i:(?:DHHC-1|NVMeTLSkey-\d):\d\d:[\w+/=]{8,}:?|AGE-SECRET-KEY-1[A-Z\d]{20,}))"
"""The keys of NVMe over Fabrics for in-band authentication and for TLS, and an identity of age."""


def _letters(needs: str, letters: str) -> SecretPattern:
    place = make_secret_pattern(needs, rf"(?<![\w-])-(?-i:[{letters}]){FOLLOWS}(?!-)", exempt=is_harmless_argument)
    return place._replace(options=tuple(f"-{letter}" for letter in {*letters.lower()}))


def _program(names: str) -> str:
    return rf"\b(?:{names})\b[^|\n]{{0,2000}}"


PROGRAMS = (
    (
        _program(r"fence_\w+|ipmitool|pcs|sshpass|stonith_admin|hdbsql|isql|sqlcmd|mongo\w*|(?:un)?zip|ccs"),
        _letters("fence_ ipmitool pcs sshpass stonith_admin sql mongo zip ccs", "pP"),
    ),
    (_program(r"(?:mysql\w*+|mariadb[\w-]*+)(?![:/])|7z\w?"), _letters("mysql mariadb 7z", "p")),
    (
        _program(rf"(?:{'|'.join(LOGIN_CLIENTS)})\s(?:registry\s)?login"),
        _letters("login", "p"),
    ),
    (
        _program(r"ipmi-[a-z]+|ipmipower|ipmiconsole|racadm|cqlsh|veracrypt|pkcs11-tool"),
        _letters("ipmi racadm cqlsh veracrypt pkcs11-tool", "p"),
    ),
    (_program(r"mosquitto_[ps]ub|bcp|tsql"), _letters("mosquitto_ bcp tsql", "P")),
    (_program(r"slappasswd"), _letters("slappasswd", "s")),
    (_program(r"smbpasswd"), _letters("smbpasswd", "w")),
    (_program(r"stonith\s+-\w"), make_secret_pattern("stonith", r"\s-p\s+")),
    (_program(r"snmp\w+|fence_\w+|trapsess"), _letters("snmp fence_ trapsess", "cAX")),
    (_program(r"fence_aws|fence_\w*cloud\w*"), _letters("fence_aws cloud", "sk")),
    (_program(r"ldap\w+|kadmin\S*|ipa-\S+"), _letters("ldap kadmin ipa-", "w")),
    (
        _program(r"k?nsupdate|k?dig"),
        make_secret_pattern("nsupdate dig", r"""\s-(?-i:y)\s*["']?(?:hmac-[\w-]+:)?[\w.-]+:""")._replace(
            hints=(" -y",)
        ),
    ),
    (_program(r"pk12util"), _letters("pk12util", "WK")),
    (_program(r"check_snmp\w*|proxy\s+-v"), _letters("check_snmp proxy", "cCAX")),
    (_program(r"ssh-keygen"), _letters("ssh-keygen", "NP")),
    (_program(r"ldappasswd"), _letters("ldappasswd", "as")),
    (_program(r"user(?:add|mod)"), _letters("useradd usermod", "p")),
    (_program(r"(?:redis|valkey)-cli"), _letters("redis-cli valkey-cli", "a")),
    (_program(r"SUSEConnect"), _letters("suseconnect", "r")),
    (_program(r"openssl\s+enc"), _letters("openssl", "kK")),
    (
        _program(r"(?:openssl\s+|mk)passwd"),
        make_secret_pattern("passwd", rf"passwd\s+{SWITCHES}(?!-)", exempt=is_prose_word),
    ),
    (_program(r"htpasswd"), make_secret_pattern("htpasswd", r"\s-\w*b\w*\s+(?:-\w+\s+)*\S+\s+\S+\s+")),
    (_program(r"chpasswd"), make_secret_pattern("chpasswd", r"""<<<\s*["']?[\w.-]+:""")),
    (
        _program(r"radtest|clustercheck"),
        make_secret_pattern("radtest clustercheck", r"(?:radtest|clustercheck)\s+\S+\s+"),
    ),
    (
        _program(r"isql"),
        make_secret_pattern("isql", r"isql\s+(?>(?:-\w+\s+)*)(?:[^\s-]\S*\s+){2}(?!-)", exempt=is_unlike_password),
    ),
    (_program(r"wpa_passphrase"), make_secret_pattern("wpa_passphrase", r"wpa_passphrase\s+\S+\s+")),
    (_program(r"check_http"), make_secret_pattern("check_http", r"""\s-a\s*["']?[\w.-]+:""")),
    (_program(r"\w*freerdp|rdesktop|cmdkey"), make_secret_pattern("rdp rdesktop cmdkey", r"\s/p\w*:")),
    (_program(r"beam\S*|erl"), make_secret_pattern("-setcookie", r"-setcookie\s+")),
    (_program(r"rabbitmqctl"), make_secret_pattern("rabbitmqctl", r"\s(?:change_password|add_user)\s+\S+\s+")),
    (_program(r"virsh\s+secret-set-value"), make_secret_pattern("virsh", r"(?:\s--base64|-value\s+[\da-f-]+)\s+(?!-)")),
    (
        _program(r"net\s+(?:ads|rpc)|smb\w+|rpcclient|wbinfo"),
        make_secret_pattern(
            "net smb rpcclient wbinfo", r"""\s-[aU]\s*'[\w.@\\-]+%""", NO_QUOTES + r"(?P<bare>.{1,200}?)(?='(?!\S))"
        )._replace(hints=("net ", "smb", "rpcclient", "wbinfo")),
    ),
    (
        _program(r"net\s+(?:ads|rpc)|smb\w+|rpcclient|wbinfo"),
        make_secret_pattern("net smb rpcclient wbinfo", r"""\s-[aU]\s*["']?[\w.@\\-]+%""")._replace(
            hints=("net ", "smb", "rpcclient", "wbinfo")
        ),
    ),
    (
        _program(r"net\s+use"),
        make_secret_pattern("net", r"\buse\s+(?>(?:\w:\s+)?)\S+\s+(?!/)")._replace(hints=("net ",)),
    ),
    (_program(r"lftp"), make_secret_pattern("lftp", r"""\s-u\s*["']?[^\s,"']+,""")),
    (r"[\"']tokens[\"']\s*:\s*\{[^{}]{0,9999}\}", make_secret_pattern("tokens", r"""["']\s*:\s*(?!\{)""")),
    (_program(r"vault"), make_secret_pattern("vault", r"\s(?:login|unseal)\s+(?!-|\w+=)")),
    (
        _program(r"(?:redis|valkey)-cli"),
        make_secret_pattern("redis-cli valkey-cli", r"\sauth\s+(?:[\w.-]+ (?=[^\s|>-]\S*$))?"),
    ),
    # As Redis' MONITOR and slow log show it; with two arguments the first is a user.
    (
        r'(?i)"auth" "[^\n]{0,2000}',
        make_secret_pattern('"auth"', r'"auth" (?:"[^"]*" (?="[^"]*"(?: "setname"|\s*$)))?'),
    ),
    (
        r"\b(?:cib)?secret\s[^|\n]{0,2000}",
        make_secret_pattern("secret", r"secret\s+(?:-\S+\s+)*(?:\S+\s+set|set\s+\S+)\s+\S+\s+"),
    ),
    (_program(r"sap(?:control|hostctrl)"), make_secret_pattern("sap", r"\s-user\s+\S+\s+(?!-)")),
    (_program(r"hdbuserstore"), make_secret_pattern("hdbuserstore", rf"\s{SWITCHES}set\s+(?:\S+\s+){{3}}")),
    # A PIN may be all digits, so no value is exempt.
    (_program(r"sapgenpse"), make_secret_pattern("sapgenpse", rf"(?<![\w-])-(?-i:[xz]){FOLLOWS}(?!-)")),
    (_program(r"dbmcli|repmcli"), make_secret_pattern("dbmcli repmcli", r"""\s-u\w*\s+["']?[^\s,"']+["']?,""")),
    (_program(r"mkstore"), make_secret_pattern("credential", rf"\s-(?:create|modify)Credential\s+{OPERAND}{{2}}(?!-)")),
    (_program(r"db2"), make_secret_pattern("db2", r"\buser\s+\S+\s+using\s+")),
    (
        _program(r"mysqladmin|racadm|nmcli"),
        make_secret_pattern("mysqladmin racadm nmcli", r"(?:password|\.psk)\s+(?:-i\s+\d+\s+)?(?!-)"),
    ),
)
"""Commands, and where the secret stands in them: behind options of one letter, or at a place of its own."""
STORAGE_LINES = (
    (None, make_secret_pattern("dhhc-1: nvmetlskey- age-secret-key-", "", NO_QUOTES + PREFIXED_KEY)),
    (_program(r"nvme\s+connect[\w-]*|nvme\s+discover"), _letters("nvme", "SC")),
    (_program(r"nvme\s+(?:gen|check)-\w+-key"), _letters("nvme", "sk")),
    (_program(r"linstor(?=\s(?:[^|\n]{0,200}\s)?(?:e|encryption)\s)"), _letters("linstor", "p")),
    *(
        (None, make_secret_pattern("", before + keys)._replace(needs=frozenset((" s3 ", "alias set", "host add"))))
        for before in ACCESS_KEYS
        for keys in (rf"{OPERAND}(?!-)", "(?!-)")
    ),
    (
        _program("hdparm"),
        make_secret_pattern("hdparm", r"--security-(?:unlock|set-pass|disable|erase(?:-enhanced)?)\s+(?!NULL\b)"),
    ),
    (
        _program("sedutil-cli"),
        make_secret_pattern(
            "sedutil-cli", r"\s--(?!query|scan|isValidSED|printDefault)\w+\s+(?>(?:(?:\d|r[ow]|lk|on|off)\s+)*)(?!/)"
        ),
    ),
    (_program("sedutil-cli"), make_secret_pattern("sedutil-cli", r"\s--set\w*P\w*d\s+(?:\S+\s+)+?(?=\S+\s+/dev/)")),
    (_program("iscsistart"), _letters("iscsistart", "wW")),
    (_program("keyctl"), make_secret_pattern("keyctl", rf"keyctl\s+(?:add\s+{OPERAND}{{2}}|update\s+{OPERAND})")),
    (_program("rclone"), make_secret_pattern("rclone", r"\sobscure\s+(?!-)")),
    (
        _program("ceph"),
        make_secret_pattern("config-key", r"\sconfig-key\s+(?:set|put)\s+\S*(?:luks|key|secret|passw)\S*\s+(?!-)"),
    ),
)
"""The keys and passphrases of storage tools: by the fixed prefix of a key, and by their place in a command."""
