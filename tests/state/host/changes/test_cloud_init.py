from tests.support.host_changes import pick, read_changes


def test_writes_and_commands_outside_of_its_own_folders(tmp_path):
    messages = (
        "util.py[DEBUG]: Writing to /etc/hosts - wb: [644] 210 bytes",
        "util.py[DEBUG]: Writing to /var/lib/cloud/data/status - wb: [644] 2 bytes",
        "subp.py[DEBUG]: Running command ['hostname', 'n9'] with allowed return codes [0] (shell=False, capture=True)",
        "subp.py[DEBUG]: Running command ['ip', 'addr', 'show'] with allowed return codes [0] (shell=False)",
    )
    text = "".join(f"2026-12-25 13:00:10,000 - {message}\n" for message in messages)
    assert pick(read_changes(tmp_path, {"var/log/cloud-init.log": text}), "action", "targets", "command") == [
        ("write", ("/etc/hosts",), None),
        ("hostname", (), "hostname n9"),
    ]
