from tests.support.host_changes import pick, read_changes


def test_only_changed_resources_with_their_recipe(tmp_path):
    messages = (
        "Processing template[/etc/x] action create (web::default line 12)",
        "template[/etc/x] updated file contents /etc/x",
        "Processing service[nginx] action start (web::default line 20)",
        "Processing execute[rm /srv/x] action run (dynamically defined)",
        "execute[rm /srv/x] ran successfully",
    )
    text = "".join(f"[2026-12-25T13:00:10+01:00] INFO: {message}\n" for message in messages)
    assert pick(
        read_changes(tmp_path, {"var/log/chef/client.log": text}), "action", "targets", "command", "origin"
    ) == [
        ("template", ("/etc/x",), None, "web::default"),
        ("execute", ("/srv/x",), "rm /srv/x", None),
    ]
