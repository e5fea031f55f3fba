"""Tell by its path whether a collector wrote a text, and whether that lists processes or a program's configuration.

Source: report.collector and report.common of Pacemaker 2.1.5; crmsh/report of crmsh 4.4.1; the plugins of sos 4.0; the
reports in sample_logs/lab.
"""

from pcmklog.common.lazy_regex import compile_lazily

COLLECTED = compile_lazily(
    r"(?:^|[/!])(?:(?:sos_(?:commands|logs|reports|strings)|proc|sys|var/log)/"
    r"|(?:analysis|backtraces|cib|configure_show|corosync-blackbox(?:-live)?|crm_mon|crm_verify|description|dlm_dump"
    r"|drbd_info|events|fdata|gfs2|hb_uuid|members|ocfs2|permissions|quorum_qdevice_qnetd|sbd|sysinfo|sysstats|time"
    r"|version|cluster-log|[^/!]+\.extract|(?:scc|nts)_[^/!]*/[^/!]+)\.txt$"
    r"|(?:report\.(?:out|summary)|corosync\.quorum|pe-\w+-\d+\.dot)$)|\.txt![^/]+$"
)
"""What collectors, their commands and the kernel wrote."""
LISTING = compile_lazily(
    r"(?:^|[/!])(?:(?:systemctl_(?:cat|show-environment)|cat(?!_\.?(?:proc|sys))|(?:\w+_)?crontab|nginx_-T|postconf"
    r"|testparm|apt-config_dump|npm_config|engine-config|ceph_config-key|(?:docker|podman|crictl)_(?:\w+_)?inspect\w?"
    r"|drbdadm_dump|drbdsetup_show)(?:[_.][^/!]*)?|env|printenv|environ)$"
)
"""Outputs that repeat the configuration or the environment of another program."""
SYSTEM_STATE = compile_lazily(
    r"(?:^|[/!])(?:(?:ip(?!_(?:-\w+_)*(?:xfrm|macsec|tunnel|l2tp))|bridge|tc|route|netstat|nstat|ss|arp|ifconfig|ethtool"
    r"|devlink|networkctl|ldconfig|ldd|lsmod|modinfo|lsblk|lscpu|lspci|lsscsi|ls|df|free|uname|uptime|date|hostnamectl"
    r"|timedatectl|chronyc|lvs|vgs|pvs|multipath|corosync-(?:cfgtool|quorumtool|cpgtool)|systemctl_list-[\w-]+)"
    r"(?:_[^/!]*)?|proc/(?:modules|partitions|meminfo|mdstat|net/(?:route|dev|arp|bonding/[^/!]+)))$"
)
"""Outputs on the network, devices and libraries.  Their commands print no keys, unlike `ip xfrm`."""
LISTED_FILE = compile_lazily(r"# (?:configuration file )?/(?:etc|run|usr|lib)/[\w./@-]+:?")
"""The heading of a file in such a listing."""
PROCESSES = compile_lazily(
    r"(?:^|[/!])(?:ps|pstree|top|sysstats|systemctl_(?:status|show)|systemd-(?:cgls|analyze_dump)|cmdline)"
    r"(?:[_.-][^/!]*)?$"
)
"""Outputs with command lines."""
UNIT_VARIABLES = compile_lazily(r"\s*(?:(?:Default)?Environment|SetCredential\w*|StandardInputData)[=:]")
"""A property of a unit that is hidden in the unit's file."""


def is_system_state(path: str) -> bool:
    """Return whether a collector saved the output of a command that prints no secrets."""
    is_link_of_sos = path.endswith(("/ip_route", "/ip_addr"))
    return bool(SYSTEM_STATE.search(path)) and (is_link_of_sos or is_plain_output(path))


def is_plain_output(path: str) -> bool:
    """Return whether a collector wrote a text, and not as a listing of configuration."""
    return bool(COLLECTED.search(path)) and not LISTING.search(path)
