"""In well-known formats, masking leaves the keywords, devices, interfaces and accounts that may decide a case."""

import re

import pytest

from pcmklog.pipeline import examine
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.diagnosis import start
from tests.support.logs import bundle

SECRET = re.compile("<(.*?)>")
FILES = {
    "etc/drbd.d/shop.res": """resource shop {
protocol A;
net { fencing resource-and-stonith; shared-secret "<walnut>"; verify-alg crc32c; }
after-sb-1pri discard-secondary; # <pecan>
allow-two-primaries;
on store7 { disk /dev/VG0/shop; meta-disk internal; }
fence-peer "/opt/site/fence.sh <hazel>";""",
    "etc/fstab": """filer2:/export/B /srv/b nfs ro,soft,vers=4.1,x-systemd.automount 0 0
UUID=0b1c2d3e-1111-4222-8333-abcdefabcdef /srv/c gfs2 _netdev,nobarrier 0 2
//filer2/docs /srv/d cifs user=shopper,pass=<almond>,vers=3.0 0 0
//filer2/pics /srv/e cifs ro,user=<shopper%cashew> 0 0
//filer2/maps /srv/f cifs ro,pass=<pine,,kernel> 0 0""",
    "etc/sysconfig/network-scripts/ifcfg-bond1": """BONDING_OPTS="mode=balance-xor miimon=100 primary=ens3f0"
ZONE=dmz
DEVICE=uplink
KEY=<chestnut>""",
    "etc/NetworkManager/system-connections/a.nmconnection": "interface-name=uplink\nmode=802.3ad\npsk=<filbert>",
    "etc/NetworkManager/system-connections/b.nmconnection": "mka-cak=<hickory>",
    "etc/cron.d/backup": "0 2 * jan-nov mon-fri postgres /opt/backup",
    "etc/network/interfaces": "iface uplink inet static\nbond-mode balance-rr\nwpa-psk <acorn>",
    "etc/systemd/system/shop.service.d/site.conf": """User=shopper
After=drbd@shop.target sockets.socket
Environment=<BIND=peanut>
ExecStart=/opt/shop <coconut>""",
    "etc/iscsi/iscsid.conf": """node.session.auth.authmethod = CHAP
node.conn[0].iscsi.HeaderDigest = CRC32C,None
node.session.auth.password_in = <4711>""",
    "etc/logrotate.d/shop": "create 640 www-data adm",
    "etc/shop.conf": "floating ipv4 <nutmeg>;\nAlso=shop <pistachio>",
}


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    files = {f"{node}/var/log/messages": "".join(start(100, "ok", node=node)) for node in ("n1", "n2")}
    for name, text in FILES.items():
        files |= {f"n1/{name}": "port 1\n", f"n2/{name}": SECRET.sub(r"\1", text) + "\n"}
    return examine([bundle(tmp_path_factory.mktemp("formats"), files)], jobs=1).store


@pytest.mark.parametrize("name", FILES)
def test_a_difference_lacks_only_what_may_be_secret(store, name):
    found = show_place(FileReader(store, Redactor(store)), {}, name, 0, diff=True)
    added = [line.text for hunk in found.versions[1].hunks for line in hunk if line.sign == "+"]
    assert added == SECRET.sub(HIDDEN, FILES[name]).splitlines()


@pytest.mark.parametrize("name", FILES)
def test_a_sentence_that_quotes_a_line_lacks_the_same(store, name):
    sentences = [f"/{name} differs: {line}" for line in FILES[name].splitlines()]
    shown = Redactor(store).texts([SECRET.sub(r"\1", text) for text in sentences])
    assert shown == [SECRET.sub(HIDDEN, text) for text in sentences]


@pytest.mark.parametrize(
    "text",
    [
        "sed -i s/eth2/enp3s0f1/ /etc/keepalived/keepalived.conf",
        "sed -i 's/protocol C/protocol A/;s/dont-care/resource-only/' /etc/drbd.d/shop.res",
        "sed -i s/<walnut>/<hazel>/ /etc/drbd.d/shop.res",
        "sed -i s/<walnut>/<hazel>/ /etc/fstab",
        "sed -i s/vers=3/vers=4.2/ /etc/fstab",
        "sed -i 's/^User=.*/User=shopper/' /etc/systemd/system/shop.service",
        'n2 has "token: 1500".',
        "corosync.conf totem.token is 10000 on n1, 10 on n2",
        "the token is <481516>",
        "totem.token is <x9Yz-41Qb>",
        "too short (token: 1500)",
        "echo totem.token: 1500 > /etc/site.yml",
        "sed -i 's/token: .*/token: 1500/' /etc/corosync/corosync.conf",
        r"sed -i 's/^\(\s*\)token: [0-9]*/\1token: 1500/g' /etc/corosync/corosync.conf",
        "sed -i s/token:#0403000/token:#0401500/ /etc/corosync/corosync.conf",
        "token: <1500/x9Yz>",
    ],
)
def test_an_edit_or_a_timeout_lacks_only_what_may_be_secret(text):
    assert masked(SECRET.sub(r"\1", text)) == SECRET.sub(HIDDEN, text)


@pytest.mark.parametrize(
    "text",
    [
        "sed -i /^host.replication.all.10/d /srv/db/pg_hba.conf",
        "sed -i /^<host.replication.all.10>/d /etc/shop/db.inc",
        "sed -i /^<host.all.all.ten.ldap.ldapbindpasswd.walnut>/d /srv/db/pg_hba.conf",
        "sed -i /^<walnut.pecan.10>/d /srv/db/pg_hba.conf",
        "mount -o credentials=/root/filer.cred,_netdev,nofail //filer2/docs /srv/d",
        "mount -o credentials=</root/filer.cred,walnut> //filer2/docs /srv/d",
        "mount -o credentials=<walnut,_netdev> //filer2/docs /srv/d",
        "mount -o password=</root/walnut,_netdev> //filer2/docs /srv/d",
    ],
)
def test_addresses_and_mount_flags_stay_readable_only_where_they_cannot_be_secret(text):
    assert masked(SECRET.sub(r"\1", text)) == SECRET.sub(HIDDEN, text)
