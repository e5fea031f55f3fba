from tests.support.host_changes import pick, read_changes, read_messages

AGENT = "puppet-agent[8]: (/Stage[main]/Web::Config/{}) {}"


def test_changed_and_refreshed_resources(tmp_path):
    changes = read_messages(
        tmp_path,
        AGENT.format("Web::Site[a]/File[/etc/x.conf]/mode", "mode changed '0644' to '0600' (corrective)"),
        "puppet[8]: Notice: /Stage[main]/Web/Service[nginx]: Triggered 'refresh' from 1 event",
        AGENT.format("Exec[/bin/rm /srv/x]/returns", "executed successfully"),
        AGENT.format("Exec[tidy up]/returns", "executed successfully"),
        AGENT.format("File[/etc/y]/ensure", "current_value 'absent', should be 'file' (noop)"),
        AGENT.format("Notify[hello]/message", "defined 'message' as 'hello'"),
        AGENT.format("Exec[x]/returns", "removed nothing, says its output"),
    )
    assert pick(changes, "action", "targets", "command", "origin") == [
        ("file", ("/etc/x.conf",), None, "Web::Config"),
        ("service", ("nginx",), None, "Web"),
        ("exec", ("/srv/x",), "/bin/rm /srv/x", "Web::Config"),
        ("exec", (), None, "Web::Config"),
    ]


def test_its_own_log_file(tmp_path):
    text = "2026-12-25 13:00:10 +0100 /Stage[main]/Web/Package[nginx]/ensure (notice): created\n"
    assert pick(read_changes(tmp_path, {"var/log/puppet/agent.log": text}), "detail") == [("Package[nginx]: created",)]
