"""A small cluster whose resource `shop` fails, for the tests of diagnoses."""

from pcmklog.analyze import analyze

CIB = """<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources>
<primitive id="shop" class="systemd" type="widgetd"><instance_attributes id="a">
<nvpair id="b" name="home" value="/srv/shop/data"/></instance_attributes></primitive></resources></configuration></cib>
"""
BOUND = "widgetd[700]: listener 3: Address already in use for 0.0.0.0:8443"


def line(second, said, node="n2"):
    return f"2026-11-02T10:{second // 60:02}:{second % 60:02}+00:00 {node} {said}\n"


def start(second, result, *said, node="n2"):
    """A start of `shop` that takes five seconds."""
    controller = "pacemaker-controld[117]:  notice: "
    return [
        line(second, f"{controller}Requesting local execution of start operation for shop on {node}", node),
        *(line(second + 2, each, node) for each in said),
        line(second + 5, f"{controller}Result of start operation for shop on {node}: {result}", node),
    ]


def report_of(tmp_path, *lines):
    """The report on a whole log: it has too many lines for an excerpt."""
    filler = [line(second, f"cron[{second}]: job ran", node) for second in range(0, 3000, 60) for node in ("n1", "n2")]
    for node in ("n1", "n2"):
        (tmp_path / node).mkdir()
        (tmp_path / node / "messages").write_text(
            "".join(sorted((x for x in (*filler, *lines) if f" {node} " in x[:30]), key=lambda x: x[:19]))
        )
    (tmp_path / "n1" / "cib.xml").write_text(CIB)
    return analyze([tmp_path])


def said(report, role):
    return [one["text"] for one in report["incidents"][0]["diagnosis"]["statements"] if one["role"] == role]
